package io.matriarch.orchestrator.defaults;

import io.matriarch.orchestrator.variable.Value;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.orchestrator.yaml.YamlReader;
import io.matriarch.orchestrator.yaml.YamlReading;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** The values that {@code pg_defaults} gives to keys that an inventory leaves out. */
final class DefaultVariables {

    /** Members are named beside the intranet, because their HAProxy connects in place of its clients. */
    static final Map<String, Value> OF_PIGSTY = read("""
            pg_lc_collate: C
            pg_lc_ctype: C
            pg_optional_extensions: >-
              monitor.pg_stat_statements, monitor.pageinspect, monitor.pg_buffercache, monitor.pg_freespacemap,
              monitor.pg_prewarm, monitor.pg_visibility, monitor.pgstattuple, public.btree_gin, public.btree_gist,
              public.file_fdw, public.intagg, public.intarray, public.pg_repack, public.pg_trgm, public.postgres_fdw
            pg_default_hba_rules:
              - { order: 350, user: '${monitor}', addr: localhost }
              - { order: 400, user: '${monitor}', addr: infra }
              - { order: 450, user: '${admin}', addr: intra }
              - { order: 500, user: '${admin}', addr: world, auth: ssl }
              - { order: 550, user: +dbrole_readonly, addr: localhost }
              - { order: 600, user: +dbrole_readonly, addr: intra }
              - { order: 600, user: +dbrole_readonly, addr: cluster }
              - { order: 600, user: '${monitor}', addr: intra }
              - { order: 650, user: +dbrole_offline, addr: intra }
              - { order: 650, user: +dbrole_offline, addr: cluster }
            pgb_default_hba_rules:
              - { order: 150, addr: localhost }
              - { order: 200, user: '${monitor}', addr: intra, db: pgbouncer }
              - { order: 250, user: '${monitor}', addr: world, auth: deny }
              - { order: 300, user: '${admin}', addr: intra }
              - { order: 350, user: '${admin}', addr: world, auth: deny }
              - { order: 400, addr: intra }
            """);

    static final Map<String, Value> OF_MATRIARCH = read("""
            pg_defaults: matriarch
            pg_optional_extensions: public.pg_stat_statements
            """);

    /** For templates whose clients connect without PgBouncer. */
    static final Map<String, Value> WITHOUT_POOLER = read("pg_max_conn: 1000");

    private DefaultVariables() {}

    private static Map<String, Value> read(String yaml) {
        var values = new TreeMap<String, Value>();
        ((YamlNode.Mapping) ((YamlReading.Document) YamlReader.read(yaml)).root())
                .entries()
                .forEach((key, node) -> values.put(key, new Value("pg_defaults." + key, node)));
        return Collections.unmodifiableMap(values);
    }
}
