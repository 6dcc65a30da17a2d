package io.matriarch.agent.deadman;

import io.matriarch.agent.system.Processes;
import io.matriarch.agent.system.StoppedProcesses;
import io.matriarch.core.time.Ticker;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The watchdog process: {@code DeadmanMain SOCKET DATA DEADLINE}. Only its agent starts it. Agents and scripts of every
 * release find the process by the full name of this class.
 */
public final class DeadmanMain {

    private DeadmanMain() {}

    /**
     * Runs until there is nothing to guard and no agent.
     *
     * @throws IOException when it cannot listen
     */
    public static void main(String[] arguments) throws IOException {
        var socket = Path.of(arguments[0]);
        var data = Path.of(arguments[1]);
        var watchdogDeadline = WatchdogDeadline.parse(arguments[2]).orElseThrow();
        var watchdog = new Watchdog(data, watchdogDeadline, Ticker.system());
        Files.deleteIfExists(socket);
        try (var listening = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            listening.bind(UnixDomainSocketAddress.of(socket));
            watchdog.listen(listening);
            warmUp();
            watchdog.watch();
        }
        Files.deleteIfExists(socket);
    }

    /** Loads everything that a kill needs, because the disk with the classes may be stalled by then. */
    private static void warmUp() {
        Processes.in(Path.of("/nowhere"));

        ProcessHandle.of(Long.MAX_VALUE).ifPresent(ProcessHandle::destroyForcibly);
        var _ = WatchdogRule.at(0, new WatchdogDeadline.Armed(0), false);
        Watchdog.signal(
                "0",
                Processes.alive(ProcessHandle.current().pid()).filter(StoppedProcesses::mayRun).stream()
                        .toList());
    }
}
