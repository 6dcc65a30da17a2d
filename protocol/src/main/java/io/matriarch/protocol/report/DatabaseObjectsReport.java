package io.matriarch.protocol.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.catalog.CatalogReport;
import io.matriarch.protocol.member.PasswordChange;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;

/**
 * The result of applying the declared roles, databases, privileges and access rules to a running server.
 *
 * @param declared {@link ClusterSettings#databaseObjectsDigest} of the settings that were last applied
 * @param shortfalls what could not be applied; it is retried periodically
 * @param passwords the {@link PasswordChange#mark} of the passwords that a standby knows, or that a primary has set
 * @param catalog of a primary; absent if it has nothing to report
 */
@Withers
public record DatabaseObjectsReport(
        String declared,
        List<Shortfall> shortfalls,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> passwords,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<CatalogReport> catalog)
        implements DatabaseObjectsReportBuilder.With {

    /** Of a cluster whose passwords were never rotated. */
    public DatabaseObjectsReport(String declared, List<Shortfall> shortfalls) {
        this(declared, shortfalls, Optional.empty(), Optional.empty());
    }

    public DatabaseObjectsReport {
        shortfalls = List.copyOf(shortfalls);
    }

    /**
     * One thing that is not as declared.
     *
     * @param sentence what it is, and why
     * @param wantsSoftware whether the host lacks software for it; it is applied once that is installed
     */
    public record Shortfall(
            String sentence,
            boolean wantsSoftware,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> object) {
        /** One that is about no single object. */
        public Shortfall(String sentence, boolean wantsSoftware) {
            this(sentence, wantsSoftware, Optional.empty());
        }

        /** One that is about {@code object}, such as {@code role app}. */
        public static Shortfall of(String object, String why, boolean wantsSoftware) {
            return new Shortfall(object + ": " + why, wantsSoftware, Optional.of(object));
        }

        /** One that has nothing to do with what is installed. */
        public Shortfall(String sentence) {
            this(sentence, false);
        }

        /** Whether it is about that object. */
        public boolean isOf(String other) {
            return object.filter(other::equals).isPresent();
        }
    }

    /** Whether this is the result of applying {@code settings}. */
    public boolean isOf(ClusterSettings settings) {
        return declared.equals(settings.databaseObjectsDigest());
    }

    /** The same with that step of a password rotation taken. */
    public DatabaseObjectsReport confirming(PasswordChange change) {
        return withPasswords(Optional.of(change.mark()));
    }

    /** The same with that report of the catalog. */
    public DatabaseObjectsReport with(CatalogReport report) {
        return withCatalog(Optional.of(report).filter(some -> !some.equals(CatalogReport.NONE)));
    }
}
