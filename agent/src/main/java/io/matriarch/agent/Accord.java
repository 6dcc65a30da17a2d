package io.matriarch.agent;

import io.matriarch.protocol.agent.Appeal;
import java.util.Optional;

/**
 * The failsafe requests and acknowledgements that bind this member while etcd is unreachable. Times are monotonic
 * nanoseconds.
 *
 * @param asked the last request that this member has made as primary
 * @param consent the request that it has acknowledged as a standby
 */
record Accord(Optional<Appeal> asked, Optional<Consent> consent) {

    /**
     * This agent does not acquire the leader key before {@code untilNanos}.
     *
     * @param to empty if the previous agent gave the acknowledgement
     */
    record Consent(Optional<Appeal> to, long untilNanos) {}

    /** @param pledge of the previous agent; its acknowledgement holds again for the whole duration, counted from now */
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

    /** A later acknowledgement does not shorten an earlier one. */
    Accord consenting(Appeal appeal, long until) {
        var longest = consent.map(Consent::untilNanos).filter(before -> before - until > 0);
        return new Accord(asked, Optional.of(new Consent(Optional.of(appeal), longest.orElse(until))));
    }

    Accord free() {
        return new Accord(asked, Optional.empty());
    }
}
