package io.matriarch.orchestrator.survey;

import io.matriarch.orchestrator.ssh.HostKeyScan;
import io.matriarch.orchestrator.ssh.HostKeyScan.HostKey;
import io.matriarch.orchestrator.ssh.HostKeyScan.Result;
import io.matriarch.orchestrator.ssh.SshAccess;
import io.matriarch.orchestrator.ssh.SshSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides which host keys to trust: those in the orchestrator's known-hosts file, those in the operator's, and new ones only if that was
 * asked for. A key that differs from a recorded one is never trusted. It writes only a temporary file, which holds all trusted keys.
 */
public final class HostKeyTrust implements AutoCloseable {

    private final Logins logins;
    private final boolean acceptNew;
    private final Path trusted;
    private final List<Addition> additions = new ArrayList<>();

    /** A trusted key that the orchestrator's file lacks. */
    public record Addition(String subject, HostKey key, String origin) {}

    /** The decision about one key. */
    sealed interface Verdict {
        record Known() implements Verdict {}

        record Added(Addition addition) implements Verdict {}

        record Refused(Finding finding) implements Verdict {}
    }

    public HostKeyTrust(Logins logins, boolean acceptNew) throws IOException {
        this.logins = logins;
        this.acceptNew = acceptNew;
        trusted = Files.createTempFile("matriarch-known-hosts-", "");
        if (Files.isReadable(recorded())) {
            Files.write(trusted, Files.readAllBytes(recorded()));
        }
    }

    /** Logins that accept every key trusted so far. */
    public Logins logins() {
        return logins.trusting(trusted);
    }

    public synchronized List<Addition> additions() {
        // The jump host may also be a host of the inventory.
        return additions.stream().distinct().toList();
    }

    /** Has to come first, since hosts are scanned through the jump host. Returns why it is not trusted. */
    public Optional<Finding> checkJumpHost() {
        return logins.orchestrator()
                .access()
                .jumpHost()
                .flatMap(jump -> check(
                        jump.host(),
                        logins.orchestrator().withAccess(SshAccess.PLAIN),
                        jump.host(),
                        jump.port(),
                        List.of()));
    }

    /** Returns why the host is not trusted. */
    public Optional<Finding> check(HostSpec host) {
        var login = logins.admin(host);
        var ways = new ArrayList<>(logins().adminSettings(login.user()));
        ways.add(logins().orchestrator());
        // Only a jump host needs a login, so without one all ways are the same.
        var failure = Optional.<Finding>empty();
        for (var way : logins.orchestrator().access().jumpHost().isPresent() ? ways : ways.subList(0, 1)) {
            var refusal = check(
                    host.name(), way, login.host(), login.port(), host.ssh().names());
            if (refusal.filter(finding -> finding.check().equals("ssh")).isEmpty()) {
                return refusal;
            }
            failure = failure.or(() -> refusal);
        }
        return failure;
    }

    private Optional<Finding> check(String subject, SshSettings way, String host, int port, List<String> aliases) {
        var files = List.of(recorded(), logins.operator().home().resolve(".ssh/known_hosts"));
        return switch (decide(subject, HostKeyScan.scan(way, host, port, aliases, files), recorded(), acceptNew)) {
            case Verdict.Known _ -> Optional.empty();
            case Verdict.Refused(var finding) -> Optional.of(finding);
            case Verdict.Added(var addition) -> {
                add(addition);
                yield Optional.empty();
            }
        };
    }

    /** @param recorded the orchestrator's known-hosts file */
    static Verdict decide(String subject, Result scan, Path recorded, boolean acceptNew) {
        return switch (scan) {
            case Result.Unreachable(var why) -> new Verdict.Refused(Logins.unreachable(subject, why));
            case Result.Recorded(var key, var file) ->
                file.equals(recorded)
                        ? new Verdict.Known()
                        : new Verdict.Added(new Addition(subject, key, "from " + file));
            case Result.Changed(var key, var file) ->
                new Verdict.Refused(
                        HostFindings.error(
                                subject,
                                "host-key",
                                "the host key %s differs from the one in %s".formatted(key.fingerprint(), file),
                                "find out why; if the host was reinstalled, delete its line from that file and run matriarch prepare"));
            case Result.Unknown(var key) ->
                acceptNew
                        ? new Verdict.Added(new Addition(subject, key, "new"))
                        : new Verdict.Refused(HostFindings.error(
                                subject,
                                "host-key",
                                "the host key %s is not in %s".formatted(key.fingerprint(), recorded),
                                "compare it with ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub on the host,"
                                        + " then run matriarch prepare INVENTORY --accept-new-host-keys"));
        };
    }

    private synchronized void add(Addition addition) {
        additions.add(addition);
        try {
            Files.writeString(
                    trusted, "\n" + addition.key().line() + "\n", StandardCharsets.UTF_8, StandardOpenOption.APPEND);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Path recorded() {
        return logins.orchestrator().knownHostsFile();
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(trusted);
    }
}
