-- A digest of each part of a database's catalog. It leaves out what VACUUM, TRUNCATE, REINDEX and temporary tables change.
WITH schemas AS MATERIALIZED :schemas,
     relations AS MATERIALIZED (SELECT * FROM pg_class WHERE relnamespace IN (TABLE schemas) AND relkind NOT IN ('i', 'I'))
SELECT part, count(*) || ':' || sum(hashtextextended(definition COLLATE "C", 0)) FROM (
    SELECT 'schemas', x::text FROM pg_namespace x WHERE oid IN (TABLE schemas)
    UNION ALL SELECT 'tables, views or sequences', ROW(oid, relname, relnamespace, relowner, relkind, relpersistence, relacl, reloptions,
        relrowsecurity, relforcerowsecurity, relreplident, relpartbound)::text FROM relations
    UNION ALL SELECT 'columns', ROW(attrelid, attnum, attname, atttypid, atttypmod, attnotnull, attidentity, attgenerated, attcollation, attstorage, attacl)::text FROM pg_attribute
        WHERE attnum > 0 AND attrelid IN (SELECT oid FROM relations WHERE relkind <> 'S')
    UNION ALL SELECT 'defaults', x::text FROM pg_attrdef x WHERE adrelid IN (SELECT oid FROM relations)
    UNION ALL SELECT 'constraints', ROW(oid, conname, convalidated, condeferrable, condeferred)::text FROM pg_constraint WHERE connamespace IN (TABLE schemas)
    UNION ALL SELECT 'indexes', ROW(indrelid, indisunique, indisreplident, indkey, indclass, indoption, indexprs IS NULL, indpred IS NULL)::text FROM pg_index
        WHERE indisvalid AND indrelid IN (SELECT oid FROM relations)
    UNION ALL SELECT 'partitions', x::text FROM pg_inherits x WHERE inhrelid IN (SELECT oid FROM relations)
    UNION ALL SELECT 'sequences', x::text FROM pg_sequence x WHERE seqrelid IN (SELECT oid FROM relations)
    UNION ALL SELECT 'triggers', ROW(oid, tgname, tgfoid, tgtype, tgenabled, tgattr, tgargs, tgqual)::text FROM pg_trigger WHERE tgrelid IN (SELECT oid FROM relations)
    UNION ALL SELECT 'views or rules', x::text FROM pg_rewrite x WHERE ev_class IN (SELECT oid FROM relations)
    UNION ALL SELECT 'policies', x::text FROM pg_policy x WHERE polrelid IN (SELECT oid FROM relations)
    UNION ALL SELECT 'functions', x::text FROM pg_proc x WHERE pronamespace IN (TABLE schemas)
    UNION ALL SELECT 'types', x::text FROM pg_type x WHERE typnamespace IN (TABLE schemas) AND typrelid = 0 AND typelem = 0
    UNION ALL SELECT 'types', x::text FROM pg_enum x
    UNION ALL SELECT 'extensions', x::text FROM pg_extension x WHERE extnamespace IN (TABLE schemas) OR extnamespace = 11
    UNION ALL SELECT 'default privileges', x::text FROM pg_default_acl x
    UNION ALL SELECT 'large objects', oid::text FROM pg_largeobject_metadata
    UNION ALL SELECT 'publications', ROW(oid, xmin)::text FROM pg_publication WHERE pubname = :link OR pubname !~ '^matriarch_link_'
    UNION ALL SELECT 'publications', r.oid::text FROM pg_publication_rel r JOIN pg_publication p ON p.oid = prpubid WHERE pubname = :link OR pubname !~ '^matriarch_link_'
    UNION ALL SELECT 'comments', x::text FROM pg_description x WHERE objoid >= 16384 AND classoid <> 'pg_publication'::regclass
    UNION ALL SELECT 'other objects', x::text FROM pg_cast x WHERE oid >= 16384
    UNION ALL SELECT 'other objects', x::text FROM pg_event_trigger x
    UNION ALL SELECT 'other objects', x::text FROM pg_foreign_server x
    UNION ALL SELECT 'other objects', x::text FROM pg_foreign_table x
    UNION ALL SELECT 'other objects', x::text FROM pg_ts_config_map x WHERE mapcfg >= 16384
    UNION ALL SELECT 'other objects', ROW(classid, objid)::text FROM pg_depend WHERE refclassid = 'pg_namespace'::regclass AND refobjid IN (TABLE schemas)
        AND classid NOT IN ('pg_class'::regclass, 'pg_proc'::regclass, 'pg_type'::regclass, 'pg_extension'::regclass)
    :cluster
) parts (part, definition) GROUP BY part
