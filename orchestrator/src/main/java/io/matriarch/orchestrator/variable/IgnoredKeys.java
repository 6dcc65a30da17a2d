package io.matriarch.orchestrator.variable;

import io.matriarch.orchestrator.yaml.YamlNode;
import java.util.List;
import java.util.Optional;

/** The keys that change how a cluster behaves under Pigsty, and have no effect here. */
public final class IgnoredKeys {

    /** @param harmless the value with which nothing differs */
    private record Ignored(String key, String harmless, String consequence) {}

    private static final List<Ignored> ALL = List.of(
            new Ignored(
                    "pg_mode",
                    "pgsql",
                    "only plain PostgreSQL is run, so a new cluster of another mode is refused; keep it under Pigsty, or take the key out"),
            new Ignored(
                    "pg_shard",
                    "",
                    "each cluster stands alone, with its own keys in etcd; group their metrics by the label cls"),
            new Ignored(
                    "pg_group",
                    "0",
                    "each cluster stands alone and is not registered with Citus; keep sharded clusters under Pigsty"),
            new Ignored(
                    "pg_service_provider",
                    "",
                    "HAProxy runs on the database hosts, and those hosts get no services; point them at port 5433 of the members"),
            new Ignored(
                    "patroni_enabled",
                    "true",
                    "the cluster is created and managed all the same; take it out of the inventory to leave its hosts alone"),
            new Ignored("patroni_mode", "default", "failover stays automatic; run `matriarch pause` to suspend it"),
            new Ignored(
                    "patroni_watchdog_mode",
                    "off",
                    "no watchdog device is armed, and a separate process stops a primary whose lease ends; in async mode, set pg_rpo: 0 and pg_sync_strict: false, so that a host that was frozen commits nothing"),
            new Ignored(
                    "pg_rto_plan",
                    "",
                    "all timings follow from pg_rto; set that to the longest outage that you accept, in seconds"),
            new Ignored(
                    "pg_init",
                    "pg-init",
                    "no script runs after initdb, so its objects are missing; put its SQL in a baseline of pg_databases"),
            new Ignored(
                    "pg_files",
                    "",
                    "no file is copied into the data directory; put the files on each host outside it, and name them by absolute paths"),
            new Ignored(
                    "pgsodium_key",
                    "",
                    "no key is installed, so pgsodium does not load; put a script that prints it on each host, and set pgsodium.getkey_script in pg_parameters"),
            new Ignored(
                    "pgsodium_getkey_script",
                    "",
                    "the script is not installed; put it on each host, and set pgsodium.getkey_script in pg_parameters"));

    private IgnoredKeys() {}

    /** What will differ, and what to do. */
    public static Optional<String> consequence(String key) {
        return find(key).map(Ignored::consequence);
    }

    /** Whether the key is one of these, with a value that asks for nothing. */
    public static boolean isHarmless(String key, YamlNode value) {
        return find(key)
                .filter(ignored -> switch (value) {
                    case YamlNode.Scalar scalar ->
                        scalar.kind() == YamlNode.Kind.NULL
                                || scalar.text().isEmpty()
                                || scalar.text().equalsIgnoreCase(ignored.harmless());
                    case YamlNode.Sequence list -> list.items().isEmpty();
                    case YamlNode.Mapping mapping -> mapping.entries().isEmpty();
                })
                .isPresent();
    }

    private static Optional<Ignored> find(String key) {
        return ALL.stream().filter(ignored -> ignored.key().equals(key)).findFirst();
    }
}
