package io.matriarch.protocol.report;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Something that an agent reports about its host, besides the state of PostgreSQL. Decisions read the code and the
 * values.
 *
 * @param code the word of a {@link Code}, or one of a later release
 * @param message the text that operators see
 */
public record Condition(String code, SortedMap<String, String> values, String message) {

    /** The sorts of conditions. Unless it names others, each has the value {@code subject}. */
    public enum Code {
        /** The agent confirms {@code pause --hands-off}. No values. */
        HANDS_OFF,
        /** A standby can open no new connection to {@code primary}; it can to the members in {@code reached}. */
        PRIMARY_CLOSED,
        /** PgBouncer admits the {@code roles}, although the access rules refuse them. */
        ACCESS_RULE_BYPASSED,
        /** PgBouncer may not follow the roles or the access rules. */
        POOLER_ACCESS,
        /** A sidecar does not run as configured. */
        SIDECAR_FAILING,
        SIDECAR_NOT_INSTALLED,
        /** A sidecar's program was replaced while it runs. */
        SIDECAR_OUTDATED,
        SERVICE_FAILING,
        LOGIN_FAILING,
        /** Something that Matriarch relies on in the server or on its disks cannot be repaired. */
        DEPENDENCY_BROKEN,
        ETCD,
        VIRTUAL_IP,
        EXTENSIONS,
        CERTIFICATE,
        REST_PORT,
        MONITORING,
        INTERNAL_ERROR,
        SLOT_LOST,
        SLOT_NEARLY_LOST,
        SLOT_RETAINS_WAL,
        SLOT_HOLDS_VACUUM,
        /** A consumer has WAL that a failover has lost, and its slot is still there. The values are those of a ConsumerFinding. */
        CONSUMER_AHEAD,
        /** Its slot has been replaced. */
        CONSUMER_STOPPED,
        /** A consumer may have such WAL. The values are those of a ConsumerFinding. */
        CONSUMER_UNVERIFIED,
        /** A consumer does not wait for the standbys, although it should. */
        CONSUMER_NOT_HELD,
        SUBSCRIPTION_BEHIND,
        /** No fault: {@code apply} shows it, and the table of {@code list} does not. */
        ADVICE;

        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private static final String SUBJECT = "subject";

    public Condition {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    public static Condition of(Code code, String message) {
        return new Condition(code.word(), new TreeMap<>(), message);
    }

    public static Condition about(Code code, String subject, String message) {
        return of(code, message).with(SUBJECT, subject);
    }

    public static List<Condition> in(AgentReport report) {
        return report.conditions().orElse(List.of());
    }

    public Condition with(String name, String value) {
        var all = new TreeMap<>(values);
        all.put(name, value);
        return new Condition(code, all, message);
    }

    public boolean is(Code other) {
        return code.equals(other.word());
    }

    @JsonIgnore
    public boolean isFault() {
        return !is(Code.ADVICE) && !is(Code.HANDS_OFF);
    }

    /** Empty if it has none. */
    public String subject() {
        return values.getOrDefault(SUBJECT, "");
    }

    /** The items of a value that is a list. */
    public List<String> list(String name) {
        return Stream.of(values.getOrDefault(name, "").split(", ", -1))
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /** Its entry in {@link AgentReport#troubles}, without which 0.5.0 cannot read a report. */
    public String legacyText() {
        return is(Code.ADVICE) ? AgentReport.ADVICE + message : message;
    }
}
