package io.matriarch.agent.vip;

import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ProgramRunner.Result;
import io.matriarch.agent.vip.VirtualIpLease.Lifetime;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.sidecar.VirtualIpSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An IP address with a lifetime on this host. The kernel removes it when that ends, even if the agent is killed, frozen
 * or starved.
 *
 * @param prefix put before each command, to become root or to enter a network namespace
 * @param own the host's own address, whose interface gets the virtual IP
 */
public record HostAddress(List<String> prefix, VirtualIpSpec spec, NodeAddress own) {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Pattern INTERFACE = Pattern.compile("^\\d+: ([^ ]+) ");

    /**
     * Runs a command unless the uptime exceeds a limit in hundredths of a second. The caller may be frozen before the
     * command starts, and continue when another host has the address.
     */
    private static final String IN_TIME =
            "read -r up _ </proc/uptime; [ \"${up%.*}${up#*.}\" -le \"$0\" ] || exit 75; exec \"$@\"";

    private static final int TOO_LATE = 75;
    private static final Duration HUNDREDTH = Duration.ofMillis(10);

    public HostAddress {
        prefix = List.copyOf(prefix);
    }

    /** On this host. The database's OS user needs sudo for it. */
    public static HostAddress of(VirtualIpSpec spec, NodeAddress own) {
        var root = "root".equals(System.getProperty("user.name"));
        return new HostAddress(root ? List.of() : List.of("sudo", "-n"), spec, own);
    }

    /** With the network interface that it belongs to, if that can be told now. */
    HostAddress located() {
        return findInterface()
                .map(device -> new HostAddress(
                        prefix, new VirtualIpSpec(spec.address(), spec.prefixLength(), Optional.of(device)), own))
                .orElse(this);
    }

    /** The result of adding the address. */
    sealed interface Kept {
        record There() implements Kept {}

        /** Not added, because it would have outlasted its lease. */
        record TooLate() implements Kept {}

        record Failed(String why) implements Kept {}
    }

    /** Adds the address, or renews its lifetime. */
    Kept keep(Lifetime stay, Ticker ticker) {
        var seconds = String.valueOf(stay.lifetime().toSeconds());
        var device = findInterface();
        if (device.isEmpty()) {
            return new Kept.Failed(failure(showOwn()).orElse("no network interface has the address " + own));
        }
        String latest;
        try {
            latest = uptimeAt(stay.latestNanos(), ticker);
        } catch (IOException e) {
            return new Kept.Failed("cannot read /proc/uptime: " + e.getMessage());
        }
        var ran = new ProgramRunner(OsAccount.ofThisProcess(), Path.of("/"))
                .run(
                        Stream.of(
                                        List.of("sh", "-c", IN_TIME, latest),
                                        prefix,
                                        List.of("ip", "address", "replace", spec.withPrefix(), "dev", device.get()),
                                        List.of("valid_lft", seconds, "preferred_lft", seconds))
                                .flatMap(List::stream)
                                .toList(),
                        TIMEOUT);
        return ran instanceof Result.Exited exited && exited.code() == TOO_LATE
                ? new Kept.TooLate()
                : failure(ran).<Kept>map(Kept.Failed::new).orElseGet(Kept.There::new);
    }

    /** In hundredths of a second. Its clock is read first: a pause between the two makes the answer earlier, never later. */
    private static String uptimeAt(long nanos, Ticker ticker) throws IOException {
        var both = Files.readString(Path.of("/proc/uptime"));
        var uptime = Long.parseLong(both.substring(0, both.indexOf(' ')).replace(".", ""));
        return String.valueOf(uptime + (nanos - ticker.nanos()) / HUNDREDTH.toNanos());
    }

    /** Sends gratuitous ARP, or the neighbours would keep using the previous host. */
    Optional<String> announce() {
        return findInterface()
                .filter(device -> !device.equals("lo"))
                .flatMap(device -> failure(run(
                        "arping",
                        "-U",
                        "-c",
                        "2",
                        "-w",
                        "2",
                        "-I",
                        device,
                        spec.address().value())));
    }

    /** Removes the address, if this host has it. */
    Optional<String> drop() {
        if (spec.networkInterface().isPresent()) {
            return dropFrom(spec.networkInterface().get());
        }
        var shown = showOwn();
        return shown instanceof Result.TimedOut
                ? failure(shown)
                : interfaceIn(shown).flatMap(this::dropFrom);
    }

    private Optional<String> dropFrom(String device) {
        return mayBeOn(device)
                ? failure(run("ip", "address", "del", spec.withPrefix(), "dev", device))
                : Optional.empty();
    }

    private boolean mayBeOn(String device) {
        var ran = run(
                "ip",
                "-o",
                "address",
                "show",
                "dev",
                device,
                "to",
                spec.address().value());
        return ran instanceof Result.TimedOut
                || (ran instanceof Result.Exited seen && !seen.output().isBlank());
    }

    private Optional<String> findInterface() {
        return spec.networkInterface().or(() -> interfaceIn(showOwn()));
    }

    private static Optional<String> interfaceIn(Result shown) {
        var match = INTERFACE.matcher(shown instanceof Result.Exited seen ? seen.output() : "");
        return match.find() ? Optional.of(match.group(1)) : Optional.empty();
    }

    private Result showOwn() {
        return run("ip", "-o", "address", "show", "to", own.value());
    }

    private Result run(String... words) {
        return new ProgramRunner(OsAccount.ofThisProcess(), Path.of("/"))
                .run(Stream.concat(prefix.stream(), Stream.of(words)).toList(), TIMEOUT);
    }

    private static Optional<String> failure(Result ran) {
        return switch (ran) {
            case Result.Exited exited when exited.succeeded() -> Optional.empty();
            case Result.Exited exited ->
                Optional.of(exited.errors().isBlank() ? "exit code " + exited.code() : exited.errors());
            case Result.TimedOut(var program) -> Optional.of(program + " timed out");
            case Result.NotStarted(var why) -> Optional.of(why);
        };
    }
}
