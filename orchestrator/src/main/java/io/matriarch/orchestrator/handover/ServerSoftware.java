package io.matriarch.orchestrator.handover;

import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.host.SoftwareQuery;
import io.matriarch.protocol.id.InstanceId;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a running server has answered to {@link SoftwareQuery} through handover.sh.
 *
 * @param gap why the answer is incomplete
 */
public record ServerSoftware(InstanceId instance, boolean isPrimary, Software software, Optional<String> gap) {

    public static final String ACTION = "software";
    public static final List<String> ARGUMENTS = List.of(SoftwareQuery.DATABASES, SoftwareQuery.STATEMENTS);

    /** For a statement that fails, psql prints the SQLSTATE and then the statement, which ends in the row for a missing locale. */
    public static ServerSoftware of(InstanceId instance, List<String> lines) {
        var rows = new ArrayList<String>();
        var gaps = new ArrayList<String>();
        for (var line : lines) {
            if (line.matches("(collation|missing)\\|[ -~]*")) {
                rows.add(line);
            } else if (line.matches("unanswered (%\\p{XDigit}{2})+")) {
                var name = URLDecoder.decode(line.substring(line.indexOf('%')), StandardCharsets.UTF_8);
                gaps.add("the database '%s' refuses the login, or was not surveyed in time"
                        .formatted(name.replaceAll("\\p{C}", "?")));
            } else if (line.matches(".*:  (?!0[01])[0-9A-Z]{5}")) {
                gaps.add("a query has failed with SQLSTATE " + line.substring(line.length() - 5));
            } else if (line.matches(".* -- missing\\|[ -{]*")
                    && !gaps.isEmpty()
                    && SoftwareQuery.NO_LOCALE.stream().anyMatch(gaps.getLast()::endsWith)) {
                gaps.removeLast();
                rows.add(line.substring(line.lastIndexOf("missing|")));
            }
        }
        return new ServerSoftware(
                instance,
                lines.contains("primary"),
                Software.of(rows),
                gaps.stream().findFirst());
    }

    /** A sentence for each difference among the members of a cluster. Without a primary, the first one stands for it. */
    public static List<String> differences(List<ServerSoftware> members) {
        var found = new ArrayList<String>();
        for (var member : members) {
            var primary = members.stream()
                    .filter(ServerSoftware::isPrimary)
                    .findFirst()
                    .orElse(members.getFirst());
            var own = member.equals(primary)
                    ? member.software.differencesFromItsData()
                    : member.software.differencesFrom(primary.software);
            own.forEach(what -> found.add(member.instance + " " + what));
            member.gap.ifPresent(why -> found.add(
                    "the collations and libraries of %s were not all compared: %s".formatted(member.instance, why)));
        }
        return found;
    }
}
