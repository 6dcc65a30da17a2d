package io.matriarch.agent.rejoin;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.parameter.HostDefaults;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.system.Durations;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DefaultParameters;
import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates an empty data directory with initdb. */
final class InitDb {

    private static final Logger LOG = LoggerFactory.getLogger(InitDb.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String SAFE_LOCALE = "C";
    private static final int FIRST_WITH_CHECKSUMS_BY_DEFAULT = 18;

    private final ProgramRunner commands;
    private final ServerFiles files;
    private final Path secrets;

    InitDb(ProgramRunner commands, ServerFiles files, Path secrets) {
        this.commands = commands;
        this.files = files;
        this.secrets = secrets;
    }

    /** The superuser's password is passed in a file, which is deleted afterwards. */
    Outcome into(
            Path target,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Path> wal,
            Programs programs,
            ServerSettings settings)
            throws IOException {
        var passwordFile = secrets.resolve("initdb");
        try {
            files.write(passwordFile, settings.postgresPassword().value() + "\n");
            var wanted = locales(settings.cluster(), programs.major());
            var outcome = run(target, wal, programs, settings, passwordFile, wanted);
            if (outcome instanceof Outcome.Failed(var why)
                    && why.contains("locale name")
                    && !settings.cluster().locale().equals(SAFE_LOCALE)) {
                // A declared sort order is not replaced: it could not be corrected later.
                LOG.warn(
                        "a locale is not installed on this host: initdb uses {} for pg_locale {}",
                        SAFE_LOCALE,
                        settings.cluster().locale());
                wanted.set(0, "--locale=" + SAFE_LOCALE);
                outcome = run(target, wal, programs, settings, passwordFile, wanted);
            }
            if (outcome instanceof Outcome.Done) {
                HostDefaults.keepTimeZone(target, files);
            }
            return outcome;
        } finally {
            Files.deleteIfExists(passwordFile);
        }
    }

    private static List<String> locales(ClusterSettings cluster, int major) {
        var options = new ArrayList<>(List.of("--locale=" + cluster.locale()));
        cluster.value(NamedSetting.LC_COLLATE).ifPresent(name -> options.add("--lc-collate=" + name));
        cluster.value(NamedSetting.LC_CTYPE).ifPresent(name -> options.add("--lc-ctype=" + name));
        if (new DefaultParameters(cluster).useBuiltinLocale(major)) {
            options.addAll(List.of(
                    "--locale-provider=builtin",
                    "--builtin-locale=" + cluster.locale().toUpperCase(Locale.ROOT)));
        }
        return options;
    }

    private Outcome run(
            Path target,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Path> wal,
            Programs programs,
            ServerSettings settings,
            Path passwordFile,
            List<String> locales) {
        var words = new ArrayList<>(List.of(
                programs.of("initdb").toString(),
                "--pgdata=" + target,
                "--username=" + Configuration.SUPERUSER,
                "--pwfile=" + passwordFile,
                "--auth-host=scram-sha-256",
                "--auth-local=peer",
                "--encoding=" + settings.cluster().encoding(),
                "--no-instructions"));
        words.addAll(locales);
        wal.ifPresent(directory -> words.add("--waldir=" + directory));
        if (settings.cluster().checksums()) {
            words.add("--data-checksums");
        } else if (programs.major() >= FIRST_WITH_CHECKSUMS_BY_DEFAULT) {
            words.add("--no-data-checksums");
        }
        return switch (commands.run(words, TIMEOUT)) {
            case ProgramRunner.Result.Exited exited when exited.succeeded() -> new Outcome.Done();
            case ProgramRunner.Result.Exited exited -> new Outcome.Failed(exited.errors());
            case ProgramRunner.Result.TimedOut(var program) ->
                new Outcome.TimedOut(program + " took more than " + Durations.text(TIMEOUT));
            case ProgramRunner.Result.NotStarted(var why) -> new Outcome.Failed(why);
        };
    }
}
