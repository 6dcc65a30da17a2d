-- The uses of untrusted roles' code in one database that are not known to be harmless while the superuser restores its schema.
-- The parameter is the trusted roles. A row has the role and the use; without a role it says that statistics must not be restored.
WITH RECURSIVE untrusted AS (SELECT oid FROM pg_roles WHERE NOT rolsuper AND rolname <> ALL (?::name[])),
-- Through these an object runs the code of another. The input function of a container runs the checks of the domain in it.
edge (refclass, ref, class, oid, container) AS MATERIALIZED (
    SELECT refclassid, refobjid, classid, objid, false FROM pg_depend
        WHERE classid IN ('pg_proc'::regclass, 'pg_operator'::regclass) AND refclassid IN ('pg_proc'::regclass, 'pg_operator'::regclass)
    UNION ALL SELECT refclassid, refobjid, 'pg_type'::regclass, contypid, false
        FROM pg_depend JOIN pg_constraint c ON classid = 'pg_constraint'::regclass AND objid = c.oid WHERE contypid <> 0
    UNION ALL SELECT 'pg_type'::regclass, part, 'pg_type'::regclass, whole, container FROM (
        SELECT typbasetype, oid, false FROM pg_type
        UNION ALL SELECT typelem, oid, true FROM pg_type
        UNION ALL SELECT atttypid, reltype, true FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
        UNION ALL SELECT rngsubtype, unnest(ARRAY[rngtypid, rngmultitypid]), true FROM pg_range) parts (part, whole, container)
        WHERE part >= 16384 AND whole <> 0),
-- A dump calls by name, so a function or an operator also stands for the others of its name.
code (class, oid, owner, container) AS (
    SELECT 'pg_proc'::regclass::oid, same.oid, own.proowner, false FROM pg_proc own JOIN pg_proc same USING (pronamespace, proname)
        WHERE own.proowner IN (TABLE untrusted)
    UNION SELECT 'pg_operator'::regclass, same.oid, own.oprowner, false FROM pg_operator own JOIN pg_operator same USING (oprnamespace, oprname)
        WHERE own.oprowner IN (TABLE untrusted)
    UNION SELECT 'pg_type'::regclass, oid, typowner, false FROM pg_type
        WHERE typowner IN (TABLE untrusted) AND oid IN (SELECT contypid FROM pg_constraint WHERE contype = 'c')
    UNION SELECT edge.class, edge.oid, owner, edge.container OR code.container FROM code JOIN edge ON (refclass, ref) = (code.class, code.oid)),
types AS (SELECT DISTINCT oid, owner FROM code WHERE class = 'pg_type'::regclass),
names (name) AS (
    SELECT proname::text FROM pg_proc WHERE ('pg_proc'::regclass::oid, oid) IN (SELECT class, oid FROM code)
    UNION SELECT oprname FROM pg_operator WHERE ('pg_operator'::regclass::oid, oid) IN (SELECT class, oid FROM code)
    UNION SELECT typname FROM pg_type WHERE oid IN (SELECT oid FROM types)),
-- The superuser plans a query on these, for a foreign key, or validates their constraints.
planned (relation) AS (
    SELECT unnest(ARRAY[conrelid, confrelid]) FROM pg_constraint WHERE contype = 'f'
    UNION SELECT unnest(ARRAY[inhrelid, inhparent]) FROM pg_inherits
    UNION SELECT partrelid FROM pg_partitioned_table),
uses AS (
    SELECT d.*, code.owner, code.container, code.class = 'pg_type'::regclass AS is_type, con.contype, con.conrelid, ind.indrelid,
           concat(con.conbin, ind.indexprs, ind.indpred, def.adbin) AS tree, coalesce(att.attgenerated <> '', false) AS generated
    FROM code JOIN pg_depend d ON (refclassid, refobjid) = (code.class, code.oid)
    LEFT JOIN pg_constraint con ON classid = 'pg_constraint'::regclass AND objid = con.oid
    LEFT JOIN pg_index ind ON classid = 'pg_class'::regclass AND objid = ind.indexrelid AND objsubid = 0
    LEFT JOIN LATERAL (SELECT * FROM pg_attrdef WHERE classid = 'pg_attrdef'::regclass AND objid = oid
        UNION ALL SELECT * FROM pg_attrdef WHERE classid = 'pg_class'::regclass AND (objid, objsubid) = (adrelid, adnum)) def ON true
    LEFT JOIN pg_attribute att ON (attrelid, attnum) = (adrelid, adnum)),
-- The uses of a container with a literal of it, other than NULL and the empty array, which has 16 bytes.
literals AS (
    SELECT classid, objid, refobjid FROM uses JOIN pg_type used ON container AND used.oid = refobjid
    WHERE strpos(regexp_replace(concat(tree,
            (SELECT concat(proargdefaults, prosqlbody) FROM pg_proc WHERE classid = 'pg_proc'::regclass AND oid = objid),
            (SELECT typdefaultbin FROM pg_type WHERE classid = 'pg_type'::regclass AND oid = objid),
            (SELECT concat(ev_qual, ev_action) FROM pg_rewrite WHERE classid = 'pg_rewrite'::regclass AND oid = objid)),
        ':consttype ' || refobjid || ' [^}]*:(constisnull true' || CASE WHEN used.typelem <> 0 THEN '|constvalue 16 )' ELSE ')' END, '', 'g'),
        ':consttype ' || refobjid || ' ') > 0),
-- The planner runs a function whose arguments are all constants. It also inlines one in SQL, and then does that to the calls in its body.
-- These are the uses in which a column is the first argument, and in which inlining can reach no further code.
unfolded AS (
    SELECT DISTINCT classid, objid, objsubid, refobjid FROM uses JOIN pg_proc p ON refclassid = 'pg_proc'::regclass AND refobjid = p.oid
    WHERE tree <> '' AND tree !~ ('\{FUNCEXPR :funcid ' || p.oid || ' [^{]*:args (?!\(\{(RELABELTYPE :arg \{)?(VAR|COERCETODOMAINVALUE) )')
        AND pronargdefaults = 0
        AND NOT EXISTS (SELECT FROM pg_proc other WHERE (other.proname, other.pronamespace) = (p.proname, p.pronamespace) AND other.oid <> p.oid)
        AND (prolang <> (SELECT oid FROM pg_language WHERE lanname = 'sql')
            OR (NOT EXISTS (SELECT FROM uses own WHERE own.classid = 'pg_proc'::regclass AND own.objid = p.oid)
                AND NOT EXISTS (SELECT FROM pg_type WHERE oid = ANY (proargtypes) AND typtype = 'p')
                AND (prosqlbody IS NOT NULL OR (
                    prosrc ~* '^\s*select\M' AND prosrc !~* '\m(from|table|operator)\M|;\s*\S|u&'
                    AND NOT EXISTS (SELECT FROM uses casts WHERE casts.classid = 'pg_cast'::regclass AND NOT casts.is_type)
                    AND NOT EXISTS (SELECT FROM names WHERE CASE WHEN name ~ '^[a-z0-9_]{1,59}$' THEN prosrc ~* ('\m' || name || '\M')
                        ELSE name ~ '"' OR strpos(lower(prosrc), lower(name)) > 0 END))))))
SELECT pg_get_userbyid(owner), pg_describe_object(classid, objid, objsubid) || ' uses ' || pg_describe_object(refclassid, refobjid, 0) FROM uses
WHERE NOT coalesce(CASE classid::regclass
    WHEN 'pg_operator'::regclass THEN true
    WHEN 'pg_proc'::regclass THEN (classid, objid, refobjid) NOT IN (TABLE literals)
    WHEN 'pg_rewrite'::regclass THEN (classid, objid, refobjid) NOT IN (TABLE literals)
    WHEN 'pg_type'::regclass THEN
        (is_type OR (SELECT typtype = 'd' FROM pg_type WHERE oid = objid)) AND (classid, objid, refobjid) NOT IN (TABLE literals)
    -- A cast that was made later changes what the text of an older expression means.
    WHEN 'pg_cast'::regclass THEN is_type
    WHEN 'pg_policy'::regclass THEN NOT container
    WHEN 'pg_trigger'::regclass THEN NOT container
    WHEN 'pg_attrdef'::regclass THEN CASE WHEN NOT generated THEN (classid, objid, refobjid) NOT IN (TABLE literals)
        ELSE NOT container AND (is_type OR (classid, objid, objsubid, refobjid) IN (TABLE unfolded)) END
    WHEN 'pg_class'::regclass THEN CASE
        WHEN objsubid > 0 THEN (is_type AND NOT (container AND generated)) OR (classid, objid, objsubid, refobjid) IN (TABLE unfolded)
        -- An index is built as its table's owner.
        ELSE indrelid IS NOT NULL AND NOT container AND (is_type OR (classid, objid, objsubid, refobjid) IN (TABLE unfolded) OR (
            indrelid NOT IN (TABLE planned) AND (SELECT NOT rolsuper FROM pg_class c JOIN pg_roles r ON r.oid = relowner WHERE c.oid = indrelid))) END
    -- pg_dump adds a constraint later, which validates it, if that depends on something that may depend on its table.
    WHEN 'pg_constraint'::regclass THEN CASE WHEN deptype = 'a' THEN true ELSE contype = 'c' AND NOT container
        AND (is_type OR (classid, objid, objsubid, refobjid) IN (TABLE unfolded) OR (conrelid <> 0 AND conrelid NOT IN (TABLE planned) AND NOT EXISTS (
            SELECT FROM pg_depend near LEFT JOIN pg_depend far ON (far.classid, far.objid) = (near.refclassid, near.refobjid)
            WHERE (near.classid, near.objid) = (uses.classid, uses.objid) AND (near.refclassid, near.refobjid) <> ('pg_class'::regclass, conrelid)
                AND (near.refclassid <> 'pg_proc'::regclass
                    OR far.refclassid NOT IN ('pg_namespace'::regclass, 'pg_language'::regclass, 'pg_extension'::regclass))))) END
    END, false)
-- Values that a dump has as text, and that pg_depend does not show.
UNION SELECT pg_get_userbyid(owner), pg_describe_object('pg_class'::regclass, attrelid, attnum) || ' has a stored default or partition bounds of type ' || format_type(atttypid, NULL)
    FROM types JOIN pg_attribute ON atttypid = types.oid
    WHERE (atthasmissing AND NOT (attmissingval::text = '{"{}"}' AND (SELECT typinput = 'array_in'::regproc FROM pg_type WHERE oid = atttypid)))
        OR EXISTS (SELECT FROM pg_partitioned_table WHERE partrelid = attrelid AND (attnum = ANY (partattrs) OR partexprs IS NOT NULL))
UNION SELECT pg_get_userbyid(owner), pg_describe_object('pg_proc'::regclass, aggfnoid, 0) || ' has an initial value of type ' || format_type(types.oid, NULL)
    FROM types JOIN pg_aggregate ON (aggtranstype = types.oid AND agginitval IS NOT NULL) OR (aggmtranstype = types.oid AND aggminitval IS NOT NULL)
UNION SELECT '', '' FROM uses WHERE classid = 'pg_class'::regclass
ORDER BY 1, 2
