package io.matriarch.orchestrator.settings;

import io.matriarch.core.time.Crontab;
import io.matriarch.orchestrator.defaults.ClusterDefaults;
import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.orchestrator.yaml.YamlNode.Scalar;
import io.matriarch.protocol.backup.BackupSchedule;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads whether backups are taken, their repositories and their retention. {@code DefaultBackups} decides if the
 * inventory has no backup key.
 */
public final class BackupReader {

    /** Declaring any of these keys decides whether there are backups. */
    public static final List<String> DECISIVE = List.of("pgbackrest_enabled", "pgbackrest_method", "pgbackrest_repo");

    private static final String REPOSITORIES = "pgbackrest_repo must be a mapping of repository names to their options";

    private final TypedReader reader;

    public BackupReader(TypedReader reader) {
        this.reader = reader;
    }

    public Optional<DeclaredBackups> read(HostVariables host) {
        var enabled = host.get("pgbackrest_enabled").flatMap(reader::bool);
        var repositories = host.get("pgbackrest_repo").flatMap(at -> reader.mapping(at, REPOSITORIES));
        var method = host.get("pgbackrest_method")
                .flatMap(at -> reader.text(at, "pgbackrest_method must be the name of a repository, such as local"));
        var schedule = schedule(host);
        var wanted = enabled.orElse(method.isPresent()
                || repositories.isPresent()
                || schedule.isPresent()
                || host.get(NamedSetting.FS_BACKUP.key()).isPresent()
                || BackupOptionsReader.KEYS.stream()
                        .anyMatch(key -> BackupOptionsReader.given(host, key).isPresent()));
        if (!wanted) {
            return Optional.empty();
        }
        var first = host.get("pgbackrest_init_backup").flatMap(reader::bool).filter(wantsFirst -> !wantsFirst);
        return repository(host, "pgbackrest_method", method.orElse("local"))
                .map(declared -> onBackupVolume(host, declared))
                .map(declared -> withSecond(host, declared))
                .map(declared -> declared.with(new BackupOptionsReader(reader, host)::read))
                .map(declared -> new DeclaredBackups(
                        declared.spec()
                                .withSchedule(
                                        schedule.or(declared.spec()::schedule).filter(_ -> !isScheduleOff(host)))
                                .withFirst(first),
                        declared.secrets()));
    }

    /** @param key the key that names the repository */
    private Optional<DeclaredBackups> repository(HostVariables host, String key, String name) {
        var options = host.get("pgbackrest_repo")
                .flatMap(at -> reader.mapping(at, REPOSITORIES)
                        .flatMap(all -> all.get(name))
                        .map(node -> at.field(name, node)))
                .filter(at -> !TypedReader.isNull(at));
        if (options.isPresent()) {
            return RepositoryReader.read(reader, options.get());
        }
        return name.equals("local")
                ? Optional.of(DeclaredBackups.LOCAL)
                : reader.refuse(
                        host.get(key).orElseThrow(),
                        "pgbackrest_repo does not define this repository; define it, or set pgbackrest_enabled: false");
    }

    private DeclaredBackups withSecond(HostVariables host, DeclaredBackups first) {
        var key = "pgbackrest_second_method";
        var rule = key + " must be the name of a repository in another place than the first";
        return BackupOptionsReader.given(host, key)
                .flatMap(at -> reader.text(at, rule)
                        .flatMap(name -> repository(host, key, name))
                        .map(declared -> onBackupVolume(host, declared))
                        .flatMap(second -> second.location().equals(first.location())
                                ? reader.<DeclaredBackups>refuse(at, rule)
                                : Optional.of(first.withSecond(second))))
                .orElse(first);
    }

    /** Empty if nothing is scheduled. Older versions of Pigsty have the backup schedule in {@code node_crontab}. */
    private Optional<BackupSchedule> schedule(HostVariables host) {
        var key = host.get("pg_crontab").isPresent() ? "pg_crontab" : "node_crontab";
        if (isScheduleOff(host)) {
            return Optional.empty();
        }
        var rule = key + " must be a list of crontab(5) lines, such as 00 01 * * * pg-backup full"
                + (key.equals("pg_crontab") ? ", or off" : "");
        var entries = new ArrayList<BackupSchedule.Entry>();
        for (var line : host.get(key).map(at -> reader.list(at, rule)).orElse(List.of())) {
            reader.text(line, rule).ifPresent(text -> {
                var backup = Crontab.backup(text);
                if (backup.isEmpty()) {
                    reader.findings().adjusted(line, "only pg-backup commands are scheduled; this line is ignored");
                } else if (Crontab.isValid(backup.get().times())) {
                    entries.add(backup.get());
                } else {
                    reader.refuse(line, rule);
                }
            });
        }
        return Optional.of(new BackupSchedule(entries)).filter(_ -> !entries.isEmpty());
    }

    private static boolean isScheduleOff(HostVariables host) {
        return host.get("pg_crontab").filter(BackupReader::isOff).isPresent();
    }

    static boolean isOff(Value at) {
        return at.node() instanceof Scalar scalar
                && TypedReader.truth(scalar.text()).equals(Optional.of(false));
    }

    /** In Pigsty, /pg/backup is only a link to a directory below {@code pg_fs_backup}. */
    private static DeclaredBackups onBackupVolume(HostVariables host, DeclaredBackups declared) {
        var spec = declared.spec();
        var directory = ClusterDefaults.directory(host, NamedSetting.FS_BACKUP);
        if (directory.isEmpty()
                || !spec.type(1).equals("posix")
                || !spec.directory().orElse("/pg/backup").matches("/pg/backup/?")) {
            return declared;
        }
        return new DeclaredBackups(spec.withDirectory(directory), declared.secrets());
    }
}
