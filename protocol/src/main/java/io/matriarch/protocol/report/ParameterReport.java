package io.matriarch.protocol.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.postgres.ServerVersion;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.value.Withers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How a running server's configuration compares with the declaration.
 *
 * @param declared {@link ClusterSettings#parameterDigest} of the settings that it has last loaded
 * @param pending the parameters that wait for a restart, with their running values
 * @param held on a standby, the parameters that keep the primary's higher value until the primary has been restarted
 * @param refused the parameters that PostgreSQL rejects, with the reason; they keep their previous values
 * @param substitute the running major version, if another is declared
 * @param missing the declared libraries that are not loaded because the host lacks them, if any
 * @param contents the result of applying the declared roles and databases, once there is one
 * @param altered what ALTER SYSTEM has set, in sentences, where there is any
 * @param slots users' replication slots, where there are any
 * @param tls what it has loaded of its TLS configuration, where it has one
 * @param installed the version that it would run after a restart; absent in reports of earlier releases
 * @param overridden the parameters that ALTER SYSTEM has set; present with {@code altered}
 */
@Withers
public record ParameterReport(
        Optional<String> declared,
        SortedMap<String, String> pending,
        List<String> held,
        SortedMap<String, String> refused,
        Optional<Integer> substitute,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> missing,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DatabaseObjectsReport> contents,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> altered,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SlotReport> slots,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<TlsReport> tls,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ServerVersion> installed,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> overridden)
        implements ParameterReportBuilder.With {

    /** For a server that was given no parameters. */
    public static final ParameterReport NONE =
            new ParameterReport(Optional.empty(), new TreeMap<>(), List.of(), new TreeMap<>());

    /** Of a server whose version is as declared, and that says nothing of its contents. */
    public ParameterReport(
            Optional<String> declared,
            SortedMap<String, String> pending,
            List<String> held,
            SortedMap<String, String> refused) {
        this(
                declared,
                pending,
                held,
                refused,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public ParameterReport {
        pending = Collections.unmodifiableSortedMap(new TreeMap<>(pending));
        held = List.copyOf(held);
        missing = missing.map(List::copyOf);
        altered = altered.map(List::copyOf);
        overridden = overridden.map(List::copyOf);
        refused = Collections.unmodifiableSortedMap(new TreeMap<>(refused));
    }

    /** The same with these slots. */
    public ParameterReport with(SlotReport others) {
        return withSlots(Optional.of(others).filter(some -> !some.equals(SlotReport.NONE)));
    }

    /** The same with this TLS configuration. */
    public ParameterReport with(TlsReport loaded) {
        return withTls(Optional.of(loaded).filter(some -> !some.equals(TlsReport.NONE)));
    }

    /** The same with this installed version. */
    public ParameterReport with(ServerVersion version) {
        return withInstalled(Optional.of(version));
    }

    /** Whether the server has read what {@code settings} declare. */
    public boolean isOf(ClusterSettings settings) {
        return declared.filter(settings.parameterDigest()::equals).isPresent();
    }

    /** Whether a restart would change something. */
    public boolean awaitsRestart() {
        return !pending.isEmpty();
    }

    /** The sentence of {@link #altered} about the parameters that ALTER SYSTEM has set. */
    public static String overriding(List<String> names) {
        return "ALTER SYSTEM overrides " + String.join(", ", names) + " on this instance";
    }

    /** Whether ALTER SYSTEM has set the running value, so that no restart leads to the declared one. */
    public boolean keepsOverride(String name) {
        return !pending.containsKey(name) && overridden.orElse(List.of()).contains(name);
    }

    /** A message about the libraries that the host lacks. */
    public Optional<String> missingLibrariesWarning() {
        return missing.map(
                libraries -> "running without %s: not installed on the host".formatted(String.join(", ", libraries)));
    }

    /** A message for each difference from the declaration. */
    public List<String> sentences() {
        var sentences = new ArrayList<String>();
        substitute.ifPresent(version -> sentences.add(
                "running PostgreSQL %d because the declared version is not installed".formatted(version)));
        missingLibrariesWarning().ifPresent(sentences::add);
        refused.forEach((name, why) -> sentences.add("PostgreSQL rejects the declared %s: %s".formatted(name, why)));
        pending.forEach((name, value) ->
                sentences.add("pending restart: %s is still %s".formatted(name, value.isEmpty() ? "''" : value)));
        if (!held.isEmpty()) {
            sentences.add("keeps the primary's higher %s until the primary runs with the declared value"
                    .formatted(String.join(", ", held)));
        }
        altered.ifPresent(sentences::addAll);
        slots.map(SlotReport::sentences).ifPresent(sentences::addAll);
        return sentences;
    }
}
