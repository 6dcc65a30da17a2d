package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.DefaultPrivilege;
import io.matriarch.protocol.postgres.DefaultPrivilege.Objects;
import io.matriarch.protocol.postgres.RoleSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** {@code pg_default_privileges}: a list of GRANTs without the objects, which do not exist yet. */
public final class PrivilegeReader {

    private static final Pattern GRANT = Pattern.compile(
            "GRANT\\s+(?<privileges>[A-Z, ]+?)\\s+ON\\s+(?<objects>[A-Z]+)\\s+TO\\s+\"?(?<grantee>[^\\s\";]+)\"?\\s*;?",
            Pattern.CASE_INSENSITIVE);

    private static final String RULE =
            "a default privilege must have the form GRANT SELECT ON TABLES TO dbrole_readonly: privileges valid"
                    + " for SCHEMAS, TABLES, SEQUENCES, FUNCTIONS or TYPES, granted to a declared role";

    private final TypedReader reader;
    private final SortedSet<RoleName> declared;

    public PrivilegeReader(TypedReader reader, SortedSet<RoleName> declared) {
        this.reader = reader;
        this.declared = declared;
    }

    /** @param usesGroups whether the inventory asks for the groups {@code dbrole_*}, which mean nothing without their privileges */
    public List<DefaultPrivilege> read(Optional<Value> privileges, boolean usesGroups) {
        if (privileges.isEmpty()) {
            return usesGroups ? pigstyDefaults() : List.of();
        }
        var read = new ArrayList<DefaultPrivilege>();
        for (var item : reader.list(privileges.get(), "pg_default_privileges must be a list of GRANT statements")) {
            reader.text(item, RULE)
                    .flatMap(text -> privilege(text).or(() -> reader.refuse(item, RULE)))
                    .ifPresent(read::add);
        }
        return read;
    }

    /** Whether that role gets privileges from one of the groups. */
    public static boolean isInGroup(RoleSpec role) {
        return !role.superuser() && role.memberOf().stream().anyMatch(RoleReader.DEFAULT_ROLES::contains);
    }

    /** Pigsty's default privileges for its {@code dbrole_*} groups. */
    private static List<DefaultPrivilege> pigstyDefaults() {
        var privileges = new ArrayList<DefaultPrivilege>();
        for (var reading : List.of("dbrole_readonly", "dbrole_offline")) {
            privileges.add(grant(Objects.SCHEMAS, reading, "USAGE"));
            privileges.add(grant(Objects.TABLES, reading, "SELECT"));
            privileges.add(grant(Objects.SEQUENCES, reading, "SELECT"));
            privileges.add(grant(Objects.FUNCTIONS, reading, "EXECUTE"));
        }
        privileges.add(grant(Objects.TABLES, "dbrole_readwrite", "INSERT", "UPDATE", "DELETE"));
        privileges.add(grant(Objects.SEQUENCES, "dbrole_readwrite", "USAGE", "UPDATE"));
        privileges.add(grant(Objects.TABLES, "dbrole_admin", "TRUNCATE", "REFERENCES", "TRIGGER"));
        privileges.add(grant(Objects.SCHEMAS, "dbrole_admin", "CREATE"));
        return privileges;
    }

    private static DefaultPrivilege grant(Objects objects, String grantee, String... privileges) {
        return new DefaultPrivilege(List.of(privileges), objects, new RoleName(grantee));
    }

    private Optional<DefaultPrivilege> privilege(String text) {
        var match = GRANT.matcher(text.strip());
        if (!match.matches()) {
            return Optional.empty();
        }
        var objects = objects(match.group("objects"));
        var grantee = Stream.concat(declared.stream(), RoleReader.DEFAULT_ROLES.stream())
                .filter(role -> role.value().equals(match.group("grantee")))
                .findFirst();
        var all = objects.map(PrivilegeReader::known).orElse(List.of());
        var wanted = privileges(match.group("privileges"), all);
        return all.containsAll(wanted) && !wanted.isEmpty() && grantee.isPresent()
                ? objects.map(kind -> new DefaultPrivilege(wanted, kind, grantee.get()))
                : Optional.empty();
    }

    private static List<String> privileges(String text, List<String> all) {
        var words = Stream.of(text.toUpperCase(Locale.ROOT).split(",", -1))
                .map(String::strip)
                .toList();
        return words.equals(List.of("ALL")) || words.equals(List.of("ALL PRIVILEGES")) ? all : words;
    }

    private static Optional<Objects> objects(String word) {
        var wanted = word.equalsIgnoreCase("ROUTINES") ? "FUNCTIONS" : word.toUpperCase(Locale.ROOT);
        return Stream.of(Objects.values())
                .filter(objects -> objects.name().equals(wanted))
                .findFirst();
    }

    /** The privileges that PostgreSQL can grant on these objects. */
    private static List<String> known(Objects objects) {
        return switch (objects) {
            case SCHEMAS -> List.of("USAGE", "CREATE");
            case TABLES -> List.of("SELECT", "INSERT", "UPDATE", "DELETE", "TRUNCATE", "REFERENCES", "TRIGGER");
            case SEQUENCES -> List.of("USAGE", "SELECT", "UPDATE");
            case FUNCTIONS -> List.of("EXECUTE");
            case TYPES -> List.of("USAGE");
        };
    }
}
