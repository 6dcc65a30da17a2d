package io.matriarch.agent.mirror;

import io.matriarch.agent.backup.BackrestRepository;
import io.matriarch.agent.backup.Repositories;
import io.matriarch.agent.backup.StanzaOwnership;
import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.time.Ticker;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * What a {@link Mirror} uses on its host.
 *
 * @param lock held during each backup, expiry and change of a stanza
 * @param holdsExpiry whether a backup is being restored
 */
public record MirrorHost(
        Home home,
        OsAccount account,
        Ticker ticker,
        InstantSource clock,
        Repositories repositories,
        StanzaOwnership ownership,
        ReentrantLock lock,
        BooleanSupplier holdsExpiry) {

    /** The primary's expiry and the mirror's thread both add to the record. */
    private static final Object RECORDING = new Object();

    interface RecordChange {
        void make(ExpiryRecord record) throws IOException;
    }

    /** Empty unless the repository is a directory. */
    Optional<StanzaDirectory> stanzaOf(BackrestRepository repository) throws IOException {
        return repository
                .directory()
                .map(root -> new StanzaDirectory(root, repository.cluster(), new ServerFiles(account)));
    }

    void updateExpiries(StanzaDirectory stanza, RecordChange change) throws IOException {
        synchronized (RECORDING) {
            var record = ExpiryRecord.of(stanza);
            change.make(record);
            record.store(stanza);
        }
    }

    List<Peer> peers(ServerSettings settings, StanzaDirectory stanza) throws IOException {
        var major = settings.cluster().majorVersion();
        if (!(Programs.find(home.binDirectories(), major) instanceof Programs.Search.Found(var programs))) {
            throw new IOException("psql is not installed");
        }
        var isAdopted = InheritedConfiguration.of(home).isPresent();
        var peers = new ArrayList<Peer>();
        for (var member : settings.members()) {
            if (member.mayBePromoted() && !member.instance().equals(settings.instance())) {
                var server = new PostgresServer.Upstream(
                        member.instance().value(),
                        member.address(),
                        settings.cluster().port());
                var connection = Configuration.connection(
                        settings,
                        Configuration.passwordFileOfPrograms(home.secrets().resolve("pgpass")),
                        isAdopted,
                        server,
                        "matriarch-mirror");
                peers.add(new Peer(
                        member.instance(),
                        List.of(programs.of("psql").toString(), "--dbname=dbname=postgres " + connection),
                        new ProgramRunner(account, home.directory()),
                        stanza.resolve("mirror/received.%s.%s".formatted(settings.instance(), member.instance()))));
            }
        }
        return peers;
    }
}
