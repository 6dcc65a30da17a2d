package io.matriarch.etcd.vip;

import io.matriarch.protocol.id.Epoch;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The value of the key of a cluster's virtual IP, such as {@code pg-test-2 5 2800}.
 *
 * @param holder the name of the instance whose host has the address
 * @param epoch in which that instance is the primary
 * @param hold for how long after the start of this write the host may keep the address; in whole milliseconds
 */
public record VirtualIpRecord(String holder, Epoch epoch, Duration hold) {

    private static final Pattern FORM = Pattern.compile("(\\S+) (0|[1-9][0-9]{0,17}) ([1-9][0-9]{0,8})");

    /** Empty if the text has another format. */
    static Optional<VirtualIpRecord> parse(String text) {
        var matcher = FORM.matcher(text);
        return matcher.matches()
                ? Optional.of(new VirtualIpRecord(
                        matcher.group(1),
                        new Epoch(Long.parseLong(matcher.group(2))),
                        Duration.ofMillis(Long.parseLong(matcher.group(3)))))
                : Optional.empty();
    }

    /** As {@link #parse} reads it. */
    String text() {
        return holder + " " + epoch + " " + hold.toMillis();
    }
}
