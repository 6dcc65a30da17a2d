package io.matriarch.agent.slot;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.protocol.member.Member;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The names of the slots that were made for members, in a file of the data directory. It tells the slot of a removed
 * member from a user's slot with a name of the same form. If the file is lost, such a slot stays.
 */
record MemberSlots(String file, SortedSet<String> names) {

    private static final String FILE = "matriarch.slots";

    static MemberSlots read(Connection connection) throws SQLException {
        var file = Sql.values(connection, "SELECT pg_catalog.current_setting('data_directory')")
                        .getFirst() + "/" + FILE;
        var names = new TreeSet<String>();
        // Escaped, because a crash can leave zeros in the file.
        Sql.values(
                        connection,
                        "SELECT pg_catalog.encode(pg_catalog.pg_read_binary_file('%s', 0, 65536, true), 'escape')"
                                .formatted(FILE))
                .forEach(text -> text.lines().forEach(names::add));
        return new MemberSlots(file, names);
    }

    /** To be run after the drops. A former member stays on record for as long as its slot exists. */
    List<SqlStep> update(List<Member> members) {
        var current = new TreeSet<String>();
        members.forEach(member -> current.add(member.instance().slotName()));
        if (current.equals(names)) {
            return List.of();
        }
        return List.of(new SqlStep(
                "the list of the members' slots", """
            COPY (SELECT pg_catalog.unnest(%s)
                UNION SELECT slot_name::text FROM pg_catalog.pg_replication_slots WHERE slot_name::text = ANY (%s))
            TO %s""".formatted(array(current), array(names), Quoting.literal(file))));
    }

    private static String array(SortedSet<String> values) {
        return values.stream().map(Quoting::literal).collect(Collectors.joining(", ", "ARRAY[", "]::text[]"));
    }
}
