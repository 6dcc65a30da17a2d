package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.InventoryKeys;
import io.matriarch.orchestrator.variable.PoolFields;
import io.matriarch.orchestrator.variable.RecordFields;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.orchestrator.yaml.YamlNode.Scalar;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.PendingDrop;
import io.matriarch.protocol.postgres.RoleDetails;
import io.matriarch.protocol.postgres.RoleDetails.Grant;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledUser;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** {@code pg_default_roles} and {@code pg_users}. */
public final class RoleReader {

    private static final List<String> OF_ROLE = List.of(
            "name",
            "password",
            "login",
            "superuser",
            "createdb",
            "createrole",
            "inherit",
            "replication",
            "bypassrls",
            "connlimit",
            "roles",
            "comment",
            "state",
            "expire_in",
            "expire_at",
            "parameters");
    public static final List<String> UNSUPPORTED = List.of("pool_size", "search_path");

    public static final List<String> SUPPORTED =
            Stream.concat(OF_ROLE.stream(), PoolFields.OF_USERS.stream()).toList();

    /** Pigsty's group roles. They are created, without login, when the inventory mentions one. */
    static final List<RoleName> DEFAULT_ROLES =
            List.of("dbrole_readonly", "dbrole_readwrite", "dbrole_admin", "dbrole_offline").stream()
                    .map(RoleName::new)
                    .toList();

    /** Role names that PostgreSQL reserves. */
    private static final List<String> RESERVED = List.of("public", "none");

    static final List<RoleName> SYSTEM_ROLES = List.of(InventoryKeys.SUPERUSER, new RoleName("replicator"));

    static final String NAME_RULE =
            "a role name must have 1 to 63 bytes and no control characters, must not start with pg_, and must not be public or none";
    private static final String MEMBER_RULE =
            "a granted role must be in pg_users, a predefined role (pg_...), or one of dbrole_readonly,"
                    + " dbrole_readwrite, dbrole_admin, dbrole_offline";

    private final TypedReader reader;
    private final List<KnownAccount> accounts;
    private final RoleName replicator;
    private final List<RoleSpec> roles = new ArrayList<>();
    private final List<PooledUser> pooled = new ArrayList<>();
    private final SortedMap<RoleName, Secret> passwords = new TreeMap<>();
    private final SortedMap<RoleName, Value> places = new TreeMap<>();

    /**
     * @param accounts roles whose passwords have their own keys; they are created even if no list names them
     * @param replicator the replication role
     */
    public RoleReader(TypedReader reader, List<KnownAccount> accounts, RoleName replicator) {
        this.reader = reader;
        this.replicator = replicator;
        this.accounts = accounts;
    }

    /**
     * The declared roles, in the order of the file, and the clear text of their passwords.
     *
     * @param dropped those that are declared to be absent
     * @param pooled the roles that may use PgBouncer, which need a password
     */
    public record Roles(
            List<RoleSpec> roles,
            SortedMap<RoleName, Secret> passwords,
            SortedSet<RoleName> names,
            List<PendingDrop> dropped,
            List<PooledUser> pooled) {

        /** Whether only a hash of the role's password is declared, so that Matriarch cannot log in with it. */
        public boolean isHashed(RoleName name) {
            return Optional.ofNullable(passwords.get(name))
                    .filter(Secret::isHash)
                    .isPresent();
        }
    }

    public Roles read(Optional<Value> defaults, Optional<Value> users) {
        var wanted = new LinkedHashMap<RoleName, RecordFields>();
        var dropped = new ArrayList<PendingDrop>();
        records(defaults, "pg_default_roles")
                .filter(fields -> !isSystemRole(fields))
                .forEach(fields -> sort(fields, wanted, dropped));
        records(users, "pg_users").forEach(fields -> sort(fields, wanted, dropped));
        var names = new TreeSet<>(wanted.keySet());
        wanted.forEach((name, fields) -> roles.add(role(name, fields, names)));
        accounts.stream()
                .filter(account -> !places.containsKey(account.defaults().name()))
                .forEach(account -> {
                    names.add(account.defaults().name());
                    account(account);
                });
        return new Roles(List.copyOf(roles), passwords, names, dropped, List.copyOf(pooled));
    }

    private Stream<RecordFields> records(Optional<Value> list, String key) {
        return list.stream()
                .flatMap(value -> reader.list(value, key + " must be a list of users").stream())
                .flatMap(item -> RecordFields.of(reader, item, key, SUPPORTED, UNSUPPORTED).stream());
    }

    /**
     * Pigsty's {@code pg_default_roles} lists the superuser and the replication role, which Matriarch manages itself.
     */
    private boolean isSystemRole(RecordFields fields) {
        var ours = fields.get("name")
                .flatMap(Value::text)
                .filter(this::isSystemRole)
                .isPresent();
        if (ours) {
            reader.findings().adjusted(fields.value(), "this role is managed by Matriarch; the declaration is ignored");
        }
        return ours;
    }

    private boolean isSystemRole(String name) {
        return Stream.concat(SYSTEM_ROLES.stream(), Stream.of(replicator))
                .map(RoleName::value)
                .anyMatch(name::equals);
    }

    private void sort(RecordFields fields, Map<RoleName, RecordFields> wanted, List<PendingDrop> dropped) {
        name(fields).ifPresent(name -> {
            if (fields.isDeclaredPresent("role")) {
                wanted.put(name, fields);
            } else if (DEFAULT_ROLES.contains(name)) {
                reader.refuse(fields.value(), "the default group roles cannot be dropped");
            } else {
                dropped.add(PendingDrop.of(PendingDrop.Kind.ROLE, name.value()));
            }
        });
    }

    private Optional<RoleName> name(RecordFields fields) {
        var at = fields.get("name");
        if (at.isEmpty()) {
            return reader.refuse(fields.value(), NAME_RULE);
        }
        return at.flatMap(
                value -> reader.named(value, NAME_RULE, RoleName::new).filter(name -> mayBeDeclared(value, name)));
    }

    private boolean mayBeDeclared(Value at, RoleName name) {
        if (name.value().startsWith("pg_") || RESERVED.contains(name.value())) {
            reader.refuse(at, NAME_RULE);
            return false;
        }
        if (isSystemRole(name.value())) {
            reader.refuse(
                    at,
                    "the roles postgres and %s are managed by Matriarch and cannot be declared".formatted(replicator));
            return false;
        }
        var before = places.putIfAbsent(name, at);
        if (before != null) {
            reader.refuse(at, "duplicate role: also declared at line %d".formatted(before.line()));
            return false;
        }
        return true;
    }

    private void account(KnownAccount account) {
        password(account.defaults().name(), account.password()).ifPresent(secret -> {
            passwords.put(account.defaults().name(), secret);
            if (PoolFields.canHold(reader, account.password(), secret)) {
                pooled.add(new PooledUser(account.defaults().name(), Optional.empty(), Optional.empty()));
            }
            roles.add(account.defaults());
        });
    }

    private RoleSpec role(RoleName name, RecordFields fields, SortedSet<RoleName> declared) {
        var password = fields.get("password")
                .or(() -> accounts.stream()
                        .filter(account -> account.defaults().name().equals(name))
                        .map(KnownAccount::password)
                        .findFirst())
                .flatMap(at -> password(name, at));
        password.ifPresent(secret -> passwords.put(name, secret));
        new PoolFields(reader, fields)
                .user(name, password.orElse(new Secret("")))
                .filter(_ -> password.isPresent() && fields.flag("login", true))
                .ifPresent(pooled::add);
        var memberships = memberships(name, fields, declared);
        return new RoleSpec(
                name,
                password.isPresent() ? 1 : 0,
                fields.flag("login", true),
                fields.flag("superuser", false),
                fields.flag("createdb", false),
                fields.flag("createrole", false),
                fields.flag("inherit", true),
                fields.flag("replication", false),
                fields.flag("bypassrls", false),
                fields.connectionLimit(),
                memberships.roles().present(),
                fields.text("comment"),
                Optional.of(details(fields, memberships)).filter(details -> !details.equals(RoleDetails.NONE)));
    }

    /** As in Pigsty, {@code expire_in} takes precedence over {@code expire_at}. */
    private RoleDetails details(RecordFields fields, Memberships memberships) {
        var days = fields.get("expire_in")
                .flatMap(at -> reader.integer(at, 1, 100_000, "expire_in must be a number of days from 1 to 100000"))
                .map(Math::toIntExact);
        var until = fields.get("expire_at").flatMap(this::expiry);
        return new RoleDetails(
                fields.parameters(),
                days,
                days.isPresent() ? Optional.empty() : until,
                Optional.of(memberships.roles().absent()).filter(some -> !some.isEmpty()),
                Optional.of(memberships.grants()).filter(some -> !some.isEmpty()));
    }

    private Optional<Instant> expiry(Value at) {
        var rule =
                "expire_at must be infinity or a date, such as 2030-12-31; the password expires at 00:00 UTC on that date";
        var text = at.node() instanceof Scalar scalar ? scalar.text() : "";
        if (text.equals("infinity")) {
            return Optional.of(RoleDetails.FOREVER);
        }
        try {
            return Optional.of(
                    LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant());
        } catch (DateTimeParseException otherwise) {
            return reader.refuse(at, rule);
        }
    }

    private Optional<Secret> password(RoleName name, Value at) {
        var rule = "password must be a string of 1 to 1024 characters";
        var password = reader.secret(at, rule)
                .filter(text -> !text.isEmpty() && text.length() <= 1024)
                .map(Secret::new);
        if (password.filter(Secret::isHash).isPresent()) {
            if (name.equals(MetricsSpec.ROLE.name())) {
                return reader.refuse(
                        at, "must be a plain-text password, not a hash, because the exporters log in with it");
            }
            if (password.get().value().startsWith("md5")) {
                reader.findings()
                        .adjusted(
                                at,
                                ("%s has an MD5 hash, which works only with access rules that have auth: md5, and through PgBouncer"
                                                + " (ports 5433 and 5434) only with pg_pwd_enc: md5; declare its password instead, or connect to port 5436")
                                        .formatted(name));
            }
        }
        return password.or(() -> reader.refuse(at, rule));
    }

    /**
     * The roles that are granted to a role, and those that are revoked, which need not exist.
     *
     * @param grants the memberships that have options
     */
    private record Memberships(DesiredPresence<RoleName> roles, List<Grant> grants) {}

    private Memberships memberships(RoleName name, RecordFields fields, SortedSet<RoleName> declared) {
        var memberships = new LinkedHashMap<RoleName, Boolean>();
        var grants = new TreeMap<RoleName, Grant>();
        for (var item : fields.list("roles", "roles must be a list of role names")) {
            var wanted = RecordFields.isDeclaredPresent(reader, item);
            RecordFields.nameOf(reader, item, "pg_users[].roles", "state", "admin", "set", "inherit")
                    .flatMap(at -> reader.named(at, MEMBER_RULE, RoleName::new)
                            .filter(role -> !wanted || isKnown(role, declared) || refused(at, MEMBER_RULE))
                            .filter(role -> !role.equals(name) || refused(at, "a role cannot be a member of itself")))
                    .ifPresent(role -> {
                        memberships.put(role, wanted);
                        grants.put(role, grant(role, item));
                    });
        }
        grants.values().removeIf(grant -> grant.equals(Grant.of(grant.role())));
        return new Memberships(new DesiredPresence<>(memberships), List.copyOf(grants.values()));
    }

    private Grant grant(RoleName role, Value item) {
        return new Grant(
                role,
                RecordFields.flagOf(reader, item, "admin"),
                RecordFields.flagOf(reader, item, "set"),
                RecordFields.flagOf(reader, item, "inherit"));
    }

    private static boolean isKnown(RoleName role, SortedSet<RoleName> declared) {
        return declared.contains(role)
                || DEFAULT_ROLES.contains(role)
                || role.value().startsWith("pg_");
    }

    private boolean refused(Value at, String rule) {
        reader.refuse(at, rule);
        return false;
    }
}
