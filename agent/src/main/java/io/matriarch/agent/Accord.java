package io.matriarch.agent;

import io.matriarch.protocol.agent.Appeal;
import java.util.Optional;

/**
 * What members have agreed on while etcd cannot be asked. Times are monotonic nanoseconds.
 *
 * @param asked as a leader, what it has asked the others last
 * @param consent as one of the others, what it keeps to
 */
record Accord(Optional<Appeal> asked, Optional<Consent> consent) {

    /**
     * This agent takes no leader key until then.
     *
     * @param to absent when it was a predecessor of this agent that has consented
     */
    record Consent(Optional<Appeal> to, long untilNanos) {}

    /** @param pledge of the predecessor: whatever it had promised is kept from now on for as long as it can have been meant */
    static Accord found(Pledge pledge, long now) {
        return new Accord(
                Optional.empty(), pledge.abstains().map(binds -> new Consent(Optional.empty(), now + binds.toNanos())));
    }

    Accord asking(Appeal appeal) {
        return new Accord(Optional.of(appeal), consent);
    }

    Accord silent() {
        return new Accord(Optional.empty(), consent);
    }

    /** An earlier promise is not shortened by a later one. */
    Accord consenting(Appeal appeal, long until) {
        var longest = consent.map(Consent::untilNanos).filter(before -> before - until > 0);
        return new Accord(asked, Optional.of(new Consent(Optional.of(appeal), longest.orElse(until))));
    }

    Accord free() {
        return new Accord(asked, Optional.empty());
    }
}
