package io.matriarch.etcd.lease;

import io.matriarch.protocol.id.Epoch;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The value of the epoch key, such as {@code 5 pg-test-2}.
 *
 * @param epoch the last one that was acquired
 * @param takenBy the name of the instance that acquired it
 */
public record EpochRecord(Epoch epoch, String takenBy) {

    private static final Pattern FORM = Pattern.compile("(0|[1-9][0-9]{0,17}) (\\S+)");

    /** Empty if the text has another format. */
    public static Optional<EpochRecord> parse(String text) {
        var matcher = FORM.matcher(text);
        return matcher.matches()
                ? Optional.of(new EpochRecord(new Epoch(Long.parseLong(matcher.group(1))), matcher.group(2)))
                : Optional.empty();
    }

    /** As {@link #parse} reads it. */
    public String text() {
        return epoch + " " + takenBy;
    }
}
