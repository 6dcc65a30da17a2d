package io.matriarch.agent.parameter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ParameterCheckTest {

    private static final List<String> NAMES = List.of("work_mem", "wal_level", "wrk_mem", "max_connections");

    @Test
    void findsWhatPostgresqlSaysOfEachParameterAndItsHint() {
        var output = """
                2026-12-17 09:14:06.244 GMT [29059] LOG:  skipping missing configuration file "/x/postgresql.auto.conf"
                2026-12-17 09:14:06.244 GMT [29059] LOG:  invalid value for parameter "work_mem": "a lot"
                2026-12-17 09:14:06.244 GMT [29059] LOG:  0 is outside the valid range for parameter "max_connections" (1 .. 262143)
                2026-12-17 09:14:06.244 GMT [29059] LOG:  invalid value for parameter "wal_level": "none"
                2026-12-17 09:14:06.244 GMT [29059] HINT:  Available values: minimal, replica, logical.
                2026-12-17 09:14:06.244 GMT [29059] FATAL:  configuration file "/x/parameters.conf" contains errors
                """;
        assertThat(ParameterCheck.complaintsIn(output, NAMES))
                .hasSize(3)
                .containsEntry("work_mem", "invalid value for parameter \"work_mem\": \"a lot\"")
                .containsEntry(
                        "max_connections",
                        "0 is outside the valid range for parameter \"max_connections\" (1 .. 262143)")
                .containsEntry(
                        "wal_level",
                        "invalid value for parameter \"wal_level\": \"none\"; Available values: minimal, replica,"
                                + " logical.");
    }

    @Test
    void aFileOfOursIsNoPartOfTheReason() {
        var output = "x GMT [1] LOG:  unrecognized configuration parameter \"wrk_mem\" in file \"/x/y.conf\" line 2";
        assertThat(ParameterCheck.complaintsIn(output, NAMES))
                .containsExactly(java.util.Map.entry("wrk_mem", "unrecognized configuration parameter \"wrk_mem\""));
    }

    @Test
    void theReasonOfAFailedStartIsWhatWasFatal() {
        var log = """
                PostgreSQL exited with code 1: 2026-12-17 GMT [1] LOG:  starting
                2026-12-17 GMT [1] FATAL:  could not map anonymous shared memory: Cannot allocate memory
                2026-12-17 GMT [1] HINT:  This error usually means ...
                """;
        assertThat(ParameterCheck.reasonIn(log))
                .isEqualTo("could not map anonymous shared memory: Cannot allocate memory");
    }

    @Test
    void whatAReasonNamesIsToBlameAndOtherwiseEverything() {
        var parameters = new TreeMap<String, String>();
        parameters.put("shared_preload_libraries", "auto_explain, no_such");
        parameters.put("work_mem", "1MB");
        assertThat(ParameterCheck.namedIn("could not access file \"no_such\": No such file or directory", parameters))
                .containsExactly("shared_preload_libraries");
        assertThat(ParameterCheck.namedIn("could not map anonymous shared memory", parameters))
                .containsExactlyInAnyOrder("shared_preload_libraries", "work_mem");
    }
}
