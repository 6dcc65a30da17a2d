package io.matriarch.agent.sidecar;

import io.matriarch.agent.postgres.OsAccount;
import io.matriarch.agent.postgres.internal.server.ProgramRunner.Ran;
import io.matriarch.agent.postgres.internal.server.ProgramRunner;
import io.matriarch.agent.sidecar.AddressClaim.Stay;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.VirtualAddressSpec;
import io.matriarch.runtime.Ticker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An address that this host has for a while. The kernel takes it away when its lifetime is over, whatever has become of whoever added
 * it: killed, frozen or starved.
 *
 * @param prefix what comes before each command: how to become root, or where the network is
 * @param own the node's own address: where it is, the other one is added
 */
public record HostAddress(List<String> prefix, VirtualAddressSpec spec, NodeAddress own) {

    private static final Duration PATIENCE = Duration.ofSeconds(3);
    private static final Pattern INTERFACE = Pattern.compile("^\\d+: ([^ ]+) ");

    /**
     * Runs a command unless the machine has run for longer than so many hundredths of a second. Whoever asks for it may be frozen before it
     * begins, and go on when another host has the address.
     */
    private static final String IN_TIME =
            "read -r up _ </proc/uptime; [ \"${up%.*}${up#*.}\" -le \"$0\" ] || exit 75; exec \"$@\"";

    private static final int TOO_LATE = 75;
    private static final Duration HUNDREDTH = Duration.ofMillis(10);

    public HostAddress {
        prefix = List.copyOf(prefix);
    }

    /** On this host; the account of the database needs sudo for it. */
    public static HostAddress of(VirtualAddressSpec spec, NodeAddress own) {
        var root = "root".equals(System.getProperty("user.name"));
        return new HostAddress(root ? List.of() : List.of("sudo", "-n"), spec, own);
    }

    /** With the network interface that it belongs to, if that can be told now. */
    HostAddress located() {
        return findInterface()
                .map(device -> new HostAddress(
                        prefix, new VirtualAddressSpec(spec.address(), spec.prefixLength(), Optional.of(device)), own))
                .orElse(this);
    }

    /** How adding the address went. */
    sealed interface Kept {
        /** It is there. */
        record There() implements Kept {}

        /** It was not done, as it would have stayed for too long. */
        record TooLate() implements Kept {}

        /** It could not be done. */
        record Failed(String why) implements Kept {}
    }

    /** Adds the address, or lets it last for so much longer. */
    Kept keep(Stay stay, Ticker ticker) {
        var seconds = String.valueOf(stay.lifetime().toSeconds());
        var device = findInterface();
        if (device.isEmpty()) {
            return new Kept.Failed(complaint(showOwn()).orElse("no network interface has the address " + own));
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
                        PATIENCE);
        return ran instanceof Ran.Exited exited && exited.code() == TOO_LATE
                ? new Kept.TooLate()
                : complaint(ran).<Kept>map(Kept.Failed::new).orElseGet(Kept.There::new);
    }

    /** In hundredths of a second. Its clock is read first: a pause between the two makes the answer earlier, never later. */
    private static String uptimeAt(long nanos, Ticker ticker) throws IOException {
        var both = Files.readString(Path.of("/proc/uptime"));
        var uptime = Long.parseLong(both.substring(0, both.indexOf(' ')).replace(".", ""));
        return String.valueOf(uptime + (nanos - ticker.nanos()) / HUNDREDTH.toNanos());
    }

    /** Tells the neighbours where the address is now: they would go on with what they knew. */
    Optional<String> announce() {
        return findInterface()
                .filter(device -> !device.equals("lo"))
                .flatMap(device -> complaint(run(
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

    /** Takes the address away, if it is there. */
    Optional<String> drop() {
        if (spec.networkInterface().isPresent()) {
            return dropFrom(spec.networkInterface().get());
        }
        var shown = showOwn();
        return shown instanceof Ran.TimedOut
                ? complaint(shown)
                : interfaceIn(shown).flatMap(this::dropFrom);
    }

    private Optional<String> dropFrom(String device) {
        return mayBeOn(device)
                ? complaint(run("ip", "address", "del", spec.withPrefix(), "dev", device))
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
        return ran instanceof Ran.TimedOut
                || (ran instanceof Ran.Exited seen && !seen.output().isBlank());
    }

    private Optional<String> findInterface() {
        return spec.networkInterface().or(() -> interfaceIn(showOwn()));
    }

    private static Optional<String> interfaceIn(Ran shown) {
        var match = INTERFACE.matcher(shown instanceof Ran.Exited seen ? seen.output() : "");
        return match.find() ? Optional.of(match.group(1)) : Optional.empty();
    }

    private Ran showOwn() {
        return run("ip", "-o", "address", "show", "to", own.value());
    }

    private Ran run(String... words) {
        return new ProgramRunner(OsAccount.ofThisProcess(), Path.of("/"))
                .run(Stream.concat(prefix.stream(), Stream.of(words)).toList(), PATIENCE);
    }

    private static Optional<String> complaint(Ran ran) {
        return switch (ran) {
            case Ran.Exited exited when exited.succeeded() -> Optional.empty();
            case Ran.Exited exited ->
                Optional.of(exited.errors().isBlank() ? "exit code " + exited.code() : exited.errors());
            case Ran.TimedOut(var program) -> Optional.of(program + " timed out");
            case Ran.NotStarted(var why) -> Optional.of(why);
        };
    }
}
