package io.matriarch.agent.parameter;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.config.Parameters;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.upgrade.UpgradeSettings;
import io.matriarch.protocol.report.DatabaseObjectsReport;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DefaultParameters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps declared parameters from preventing a start. A value that PostgreSQL rejects is not written, and the previous
 * one stays. A start that still fails is retried with the values of the last successful start.
 */
public final class DeclaredParameters {

    private static final Logger LOG = LoggerFactory.getLogger(DeclaredParameters.class);

    /**
     * Crash recovery begins by forcing everything to disk. syncfs() is one call for the file system instead of one for each file, and
     * reports errors since Linux 5.8. A build against an old C library lacks it, and does not start with this value.
     */
    private static final Map<String, String> WHERE_SUPPORTED = Map.of("recovery_init_sync_method", "syncfs");

    private final Path directory;
    private final Home home;
    private final Path present;
    private final Path proven;
    private final ServerFiles files;
    private final ParameterCheck check;
    private final Libraries libraries;
    private final Supplier<Programs.Search> programs;
    private volatile @Nullable Validation validation;
    private volatile @Nullable SortedMap<String, String> supported;
    private volatile SortedMap<String, Integer> least = Collections.emptySortedMap();
    private volatile List<String> held = List.of();
    private volatile List<String> missing = List.of();

    /** Searched once for each configuration, because a search may have to run a program. */
    private volatile Optional<Programs> forDefaults = Optional.empty();

    public DeclaredParameters(
            Home home,
            ServerFiles files,
            ParameterCheck check,
            Libraries libraries,
            Supplier<Programs.Search> programs) {
        this.directory = home.directory();
        this.home = home;
        this.present = home.data().resolve("postgresql.conf");
        this.proven = home.data().resolve("postgresql.conf.proven");
        this.files = files;
        this.check = check;
        this.libraries = libraries;
        this.programs = programs;
    }

    /** The result of validating a declaration. */
    private record Validation(
            SortedMap<String, String> declared, SortedMap<String, String> refused, SortedMap<String, String> values) {

        /** Also rejects {@code others}, and takes their values from {@code before}. */
        Validation refusing(SortedMap<String, String> others, SortedMap<String, String> before) {
            var all = new TreeMap<>(refused);
            all.putAll(others);
            var rest = new TreeMap<>(values);
            others.keySet().forEach(name -> {
                rest.remove(name);
                Optional.ofNullable(before.get(name)).ifPresent(value -> rest.put(name, value));
            });
            return new Validation(declared, all, rest);
        }
    }

    /** The parameters of {@code settings} that the server accepts. */
    public Parameters of(ServerSettings settings) throws IOException {
        var cluster = settings.cluster();
        var hasDefaults = new DefaultParameters(cluster).apply();
        forDefaults = hasDefaults && programs.get() instanceof Programs.Search.Found(var found)
                ? Optional.of(found)
                : Optional.empty();
        var values = new TreeMap<>(loadable(validationFor(settings).values(), cluster));
        var usual = new TreeMap<>(HostDefaults.of(home, cluster.parameters()));
        cluster.databaseSettings()
                .tuning()
                .ifPresent(tuning -> usual.putAll(Tuning.of(tuning, Machine.at(hasDefaults ? wal() : directory))));
        usual.putAll(ofThisBuild());
        usual.putAll(UpgradeSettings.storedIn(home.data()));
        if (hasDefaults) {
            var machine = Machine.at(home.data());
            var defaults = new DefaultParameters(cluster)
                    .on(new DefaultParameters.Server(
                            major(),
                            machine.memory(),
                            machine.cores(),
                            machine.disk(),
                            Machine.at(wal()).disk()));
            defaults.computeIfPresent(DefaultParameters.PRELOADED, (_, names) -> installed(names, cluster));
            withoutInherited(defaults).forEach(values::putIfAbsent);
        }
        values.putAll(new DefaultParameters(cluster).forced());
        usual.putAll(Tuning.logging(cluster, values));
        return new Parameters(cluster.parameterDigest(), values, usual, least);
    }

    /** Those of {@link #WHERE_SUPPORTED} that the server's binaries accept. */
    private SortedMap<String, String> ofThisBuild() {
        var known = supported;
        if (known == null) {
            if (!(programs.get() instanceof Programs.Search.Found(var found))) {
                return Collections.emptySortedMap();
            }
            known = new TreeMap<>(WHERE_SUPPORTED);
            known.keySet().removeAll(check.refused(known, found).keySet());
            supported = known;
        }
        return known;
    }

    private Path wal() {
        return home.data().resolve("pg_wal");
    }

    /** An adopted server keeps each setting that it had. */
    private SortedMap<String, String> withoutInherited(SortedMap<String, String> defaults) throws IOException {
        if (!defaults.isEmpty()) {
            InheritedConfiguration.of(home)
                    .ifPresent(
                            own -> defaults.keySet().removeAll(own.parameters().keySet()));
        }
        return defaults;
    }

    /** The data directory's major version; 0 if its binaries are not installed. */
    private int major() {
        return forDefaults.map(Programs::major).orElse(0);
    }

    /** A library that is only a default is left out, without a report, unless it is certain to be found. */
    private String installed(String names, ClusterSettings cluster) {
        return forDefaults
                .filter(_ -> cluster.parameters()
                        .getOrDefault("dynamic_library_path", "$libdir")
                        .contains("$libdir"))
                .map(found -> Libraries.installed(names, found))
                .orElse("");
    }

    /** Another major version accepts other parameters, and has its own libraries. */
    public void forgetVersion() {
        validation = null;
        supported = null;
        libraries.forgetServer();
    }

    /** Checked each time, because a missing library may have been installed. */
    private SortedMap<String, String> loadable(SortedMap<String, String> values, ClusterSettings cluster) {
        if (!Libraries.areIn(values) || !(programs.get() instanceof Programs.Search.Found(var found))) {
            missing = List.of();
            return values;
        }
        var loadable = libraries.of(values, found);
        missing = loadable.missing();
        if (!installed(DefaultParameters.STATEMENTS, cluster).isEmpty()) {
            loadable.parameters()
                    .computeIfPresent(
                            DefaultParameters.PRELOADED,
                            (_, names) -> new DefaultParameters(cluster).withStatements(names));
        }
        return loadable.parameters();
    }

    private Validation validationFor(ServerSettings settings) throws IOException {
        var declared = withoutInherited(new DefaultParameters(settings.cluster()).refusable(major()));
        declared.putAll(settings.cluster().parameters());
        var known = validation;
        if (known == null || !known.declared().equals(declared)) {
            known = validate(declared);
            validation = known;
        }
        return known;
    }

    private Validation validate(SortedMap<String, String> declared) throws IOException {
        var all = new Validation(declared, new TreeMap<>(), Configuration.applicable(declared));
        if (all.values().isEmpty() || !(programs.get() instanceof Programs.Search.Found(var found))) {
            return all;
        }
        var refused = check.refused(all.values(), found);
        libraries.askServer();
        var before = valuesIn(present);
        refused.replaceAll((name, why) -> Optional.ofNullable(before.get(name))
                .map(value -> "%s; keeping '%s'".formatted(why, value))
                .orElse(why));
        refused.forEach((name, why) -> LOG.warn("the declared parameter {} is not applied: {}", name, why));
        return all.refusing(refused, before);
    }

    private static SortedMap<String, String> valuesIn(Path configuration) throws IOException {
        return Files.exists(configuration) ? Configuration.valuesIn(Files.readString(configuration)) : new TreeMap<>();
    }

    /** Sets the primary's current values of the parameters that must not be lower on a standby. */
    public void setPrimaryLimits(SortedMap<String, Integer> values) {
        least = values;
    }

    /** Records the parameters that have the primary's value instead of the declared one. */
    public void setHeld(List<String> names) {
        held = names;
    }

    /** Writes the configuration and starts the server with it. */
    @FunctionalInterface
    public interface Attempt {
        Outcome make() throws IOException;
    }

    /** Starts the server. After a failure it retries without the parameters that may have caused it. */
    public Outcome start(ServerSettings settings, Attempt attempt) throws IOException {
        var outcome = attempt.make();
        var first = outcome;
        while (outcome instanceof Outcome.Failed(var why) && rejectSuspects(settings, why)) {
            outcome = attempt.make();
        }
        if (outcome instanceof Outcome.Done) {
            saveAsProven();
            return outcome;
        }
        validation = null;
        supported = null;
        return first;
    }

    /** Saves the configuration with which the server has started. */
    private void saveAsProven() {
        try {
            files.update(proven, Files.readString(present));
        } catch (IOException e) {
            LOG.warn("cannot save the parameters that PostgreSQL started with: {}", e.getMessage());
        }
    }

    /**
     * Rejects the parameters that differ from the last successful start, until the declaration changes. If PostgreSQL's
     * error names some of them, only those are rejected. Returns whether another attempt is worthwhile.
     */
    private boolean rejectSuspects(ServerSettings settings, String why) throws IOException {
        var now = validationFor(settings);
        var before = valuesIn(proven);
        var others = new TreeMap<>(loadable(now.values(), settings.cluster()));
        others.entrySet().removeIf(entry -> entry.getValue().equals(before.get(entry.getKey())));
        var reason = ParameterCheck.reasonIn(why);
        var blamed = new TreeMap<String, String>();
        ParameterCheck.namedIn(reason, others)
                .forEach(name -> blamed.put(name, "PostgreSQL does not start with this value: " + reason));
        var next = now.refusing(blamed, before);
        validation = next;
        // Another attempt with the same values would fail too.
        return !next.values().equals(now.values());
    }

    /** Adds the agent's findings to the server's report. {@code version} is the declared major version. */
    public PostgresReport complete(
            PostgresReport said,
            Optional<Integer> version,
            Optional<DatabaseObjectsReport> contents,
            AutoConfiguration.Alterations altered) {
        var substitute = said.version()
                .map(full -> full / 10_000)
                .filter(major -> version.isPresent() && !version.get().equals(major));
        var sentences = Optional.of(altered.sentences()).filter(some -> !some.isEmpty());
        return said.parameters()
                .map(parameters -> said.with(new ParameterReport(
                        parameters.declared(),
                        parameters.pending(),
                        held,
                        refused(),
                        substitute,
                        Optional.of(missing).filter(some -> !some.isEmpty()),
                        contents,
                        sentences,
                        parameters.slots(),
                        parameters.tls(),
                        Optional.empty(),
                        sentences.map(_ -> altered.overridden()))))
                .orElse(said);
    }

    private SortedMap<String, String> refused() {
        var known = validation;
        return known == null ? Collections.emptySortedMap() : known.refused();
    }
}
