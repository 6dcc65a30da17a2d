package io.matriarch.protocol.sidecar;

import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.value.Require;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An address and what it is called, as in a line of hosts(5).
 *
 * @param names at least one
 */
public record HostLine(NodeAddress address, List<String> names) {

    private static final int LONGEST = 253;

    /** Letters, digits, hyphens and underscores between dots; the last part has something else than digits, or it would be an address. */
    private static final Pattern NAME = Pattern.compile(
            "(?:[a-zA-Z0-9](?:[\\w-]{0,61}[a-zA-Z0-9])?\\.)*(?!\\d+$)[a-zA-Z0-9](?:[\\w-]{0,61}[a-zA-Z0-9])?");

    public HostLine {
        names = List.copyOf(names);
        Require.that(!names.isEmpty(), "the hosts entry for %s has no host name", address);
        names.forEach(name -> Require.that(isName(name), "'%s' is not a valid host name", name));
    }

    /** Whether it is a valid host name. */
    public static boolean isName(String text) {
        return text.length() <= LONGEST && NAME.matcher(text).matches();
    }

    /** The line, without a line feed. */
    @Override
    public String toString() {
        return address + " " + String.join(" ", names);
    }
}
