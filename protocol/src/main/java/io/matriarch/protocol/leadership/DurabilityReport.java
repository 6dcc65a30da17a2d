package io.matriarch.protocol.leadership;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.value.NameList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a server's catalog has that replication does not protect. All names are quoted as in SQL, and each list has at most {@link #MOST}.
 *
 * @param lowered the settings of synchronous_commit below {@code on}
 * @param loweredTotal with those that are left out
 * @param subscriptions all of them, each after its database
 * @param unlogged the unlogged tables
 * @param unsurveyed the databases whose unlogged tables are not known
 */
public record DurabilityReport(
        List<LoweredCommit> lowered,
        long loweredTotal,
        NameList subscriptions,
        NameList unlogged,
        NameList unsurveyed) {

    public static final int MOST = 20;

    /** Of a server that was surveyed, and has none of it. */
    public static final DurabilityReport NONE =
            new DurabilityReport(List.of(), 0, NameList.NONE, NameList.NONE, NameList.NONE);

    public DurabilityReport {
        lowered = List.copyOf(lowered);
    }

    /** The synchronous_commit of a subscription, a role, a database, or a role in a database. Without any name it is that of ALTER ROLE ALL. */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record LoweredCommit(
            Optional<String> subscription, Optional<String> role, Optional<String> database, String value) {

        /** What has this setting, in words. */
        public String subject() {
            return Stream.of(
                            subscription.map("subscription "::concat),
                            role.map("role "::concat),
                            database.map("database "::concat))
                    .flatMap(Optional::stream)
                    .reduce("%s in %s"::formatted)
                    .orElse("every role");
        }

        /** The statement that raises it. That for a subscription has to run in its database. */
        public String remedy() {
            if (subscription.isPresent()) {
                return "ALTER SUBSCRIPTION %s SET (synchronous_commit = on);".formatted(subscription.get());
            }
            var target = Stream.of(role.map("ROLE "::concat), database.map("DATABASE "::concat))
                    .flatMap(Optional::stream)
                    .reduce("%s IN %s"::formatted)
                    .orElse("ROLE ALL");
            return "ALTER %s RESET synchronous_commit;".formatted(target);
        }
    }
}
