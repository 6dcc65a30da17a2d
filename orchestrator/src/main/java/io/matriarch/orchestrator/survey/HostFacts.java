package io.matriarch.orchestrator.survey;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What {@code probe.sh} has reported of a host.
 *
 * @param answers by kind and subject
 * @param clockOffset the least by which the host's clock differs from this machine's; negative if it is behind
 */
public record HostFacts(SortedMap<String, SortedMap<String, String>> answers, Duration clockOffset) {

    /** A listening TCP socket. */
    public record Listener(InetAddress address, int port, String uid) {}

    public record Disk(long freeBytes, long totalBytes) {}

    /** Lines of another form, such as a login script's, are skipped. */
    public static HostFacts parse(String output, Duration clockOffset) {
        var answers = new TreeMap<String, SortedMap<String, String>>();
        output.lines()
                .map(line -> line.split("\t", 3))
                .filter(fields -> fields.length == 3)
                .forEach(fields ->
                        answers.computeIfAbsent(fields[0], _ -> new TreeMap<>()).putIfAbsent(fields[1], fields[2]));
        return new HostFacts(answers, clockOffset);
    }

    public Optional<String> answer(String kind, String subject) {
        return Optional.ofNullable(all(kind).get(subject));
    }

    public boolean has(String kind, String subject) {
        return answer(kind, subject).isPresent();
    }

    private Map<String, String> all(String kind) {
        return answers.getOrDefault(kind, new TreeMap<>());
    }

    public boolean hasSystemd() {
        return has("host", "systemd");
    }

    public boolean hasAccount() {
        return has("account", "uid");
    }

    public boolean isEnabled(String unit) {
        return answer("unit-enabled", unit).filter("enabled"::equals).isPresent();
    }

    public boolean isInState(String unit, String... states) {
        return answer("unit-active", unit).filter(List.of(states)::contains).isPresent();
    }

    /** The major versions whose server programs are installed. */
    public List<Integer> postgresVersions() {
        return all("postgresql").keySet().stream()
                .map(Integer::valueOf)
                .sorted()
                .toList();
    }

    public Optional<Disk> disk(String directory) {
        return answer("disk", directory)
                .filter(text -> text.matches("\\d{1,15} \\d{1,15}"))
                .map(text -> text.split(" ", 2))
                .map(kilobytes -> new Disk(Long.parseLong(kilobytes[0]) * 1024, Long.parseLong(kilobytes[1]) * 1024));
    }

    public List<Listener> listeners() {
        return all("listener").entrySet().stream()
                .filter(entry -> entry.getKey().matches("(\\p{XDigit}{8}|\\p{XDigit}{32}):\\p{XDigit}{4}"))
                .map(entry -> {
                    var parts = entry.getKey().split(":", 2);
                    return new Listener(address(parts[0]), Integer.parseInt(parts[1], 16), entry.getValue());
                })
                .toList();
    }

    /** {@code /proc/net/tcp} prints an address as little-endian words of 32 bits. */
    private static InetAddress address(String hex) {
        var words = HexFormat.of().parseHex(hex);
        var bytes = new byte[words.length];
        for (var i = 0; i < bytes.length; i++) {
            bytes[i] = words[i ^ 3];
        }
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException wrongLength) {
            throw new IllegalArgumentException(hex, wrongLength);
        }
    }
}
