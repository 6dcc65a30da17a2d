package io.matriarch.agent.sql;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postgres.ReceiverGate;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.member.PasswordChange;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.PostgresReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which replication password this instance logs in with, and libpq's file with it. Around a rotation an upstream may have another than the
 * current one: it was promoted before it had the change, or replays with a delay.
 */
public final class ReplicationLogin {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicationLogin.class);
    private static final String INVALID_PASSWORD = "28P01";

    private final Path file;
    private final ServerFiles files;

    /** Guarded by this. */
    private ReceiverGate gate;

    /** Guarded by this. */
    private boolean isDetached;

    /** Guarded by this. An earlier agent has left the file empty: detached or, in a standby cluster, with its gate closed. */
    private boolean foundEmpty;

    /** Guarded by this: the current password, then the others. */
    private List<Secret> candidates = List.of();

    /** Written under this. */
    private volatile int chosen;

    public ReplicationLogin(Path file, ServerFiles files) {
        this.file = file;
        this.files = files;
        foundEmpty = Files.exists(file) && file.toFile().length() == 0;
        gate = new ReceiverGate(false, !foundEmpty);
    }

    /** Changes whether the WAL receiver may log in. */
    public synchronized void gate(ServerSettings settings, UnaryOperator<ReceiverGate> change) {
        var before = gate.in(settings.cluster());
        gate = change.apply(before);
        if (gate.isOpen() != before.isOpen()) {
            rewrite(settings);
        }
    }

    /** The current password, until an upstream rejects it. */
    public synchronized Secret password(ServerSettings settings) {
        var known = new ArrayList<>(List.of(settings.replicationPassword()));
        settings.passwordChange().map(PasswordChange::otherReplicationPasswords).ifPresent(known::addAll);
        if (!known.equals(candidates)) {
            candidates = known;
            chosen = 0;
        }
        return candidates.get(chosen);
    }

    /** A standby that streams needs no password until it reconnects, and by then its upstream most likely has the current one. */
    public void observed(PostgresReport report, ServerSettings settings) {
        if (chosen != 0
                && report.upstream().filter(PostgresReport.Upstream::streaming).isPresent()) {
            choose(settings, _ -> 0);
        }
    }

    public synchronized void writeFile(ServerSettings settings) throws IOException {
        isDetached = false;
        foundEmpty = false;
        write(settings);
    }

    /** Empties the file, so that even a WAL receiver that is starting cannot log in. */
    public synchronized void emptyFile() throws IOException {
        isDetached = true;
        files.updateWithoutSync(file, "");
    }

    private void write(ServerSettings settings) throws IOException {
        gate = gate.in(settings.cluster());
        var text = Configuration.passwordFileText(
                settings.cluster().databaseSettings().replicationRole(), password(settings));
        files.updateWithoutSync(file, gate.isOpen() && !isDetached && (gate.guards() || !foundEmpty) ? text : "");
        files.updateWithoutSync(Configuration.passwordFileOfPrograms(file), text);
    }

    private void rewrite(ServerSettings settings) {
        try {
            write(settings);
        } catch (IOException failed) {
            LOG.warn("cannot write {}: {}", file, failed.getMessage());
        }
    }

    /** Asks with each known password in turn, while the answer is that it is wrong. {@code question} logs in with {@link #password}. */
    public <T> Sql.Answer<T> ask(Supplier<ServerSettings> settings, Supplier<Sql.Answer<T>> question) {
        var others = settings.get()
                .passwordChange()
                .map(change -> change.otherReplicationPasswords().size())
                .orElse(0);
        var answer = question.get();
        for (var tried = 0; tried < others && isWrongPassword(answer); tried++) {
            LOG.info("the upstream rejects the replication password; trying another one of the last rotation");
            choose(settings.get(), last -> last + 1);
            answer = question.get();
        }
        return answer;
    }

    private static boolean isWrongPassword(Sql.Answer<?> answer) {
        return answer instanceof Sql.Answer.Rejected<?>(var state, var _) && state.equals(INVALID_PASSWORD);
    }

    private synchronized void choose(ServerSettings settings, IntUnaryOperator next) {
        password(settings);
        chosen = next.applyAsInt(chosen) % candidates.size();
        rewrite(settings);
    }
}
