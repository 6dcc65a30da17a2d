package io.matriarch.agent.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class AmcheckTest {

    @Test
    void aMissingLibraryIsNoDamage() {
        var report = Amcheck.Report.parse("""
        btree index "app.public.a":
            ERROR:  58P01: could not access file "$libdir/postgis-3": No such file or directory
        btree index "app.public.c":
            ERROR:  58P01: could not load library "postgis-3.so": libgeos_c.so.1: cannot open shared object file
        btree index "app.public.b":
            ERROR:  58P01: could not open file "base/5/16400": No such file or directory
        """, true);

        assertThat(report.unchecked()).hasSize(2).allMatch(index -> index.contains("postgis"));
        assertThat(report.damage()).singleElement().asString().contains("16400");
    }

    @Test
    void onlyCorruptionCountsAsDamage() {
        var report = Amcheck.Report.parse("""
        heap table "app.public.a", block 3, offset 2:
            xmin 9 precedes relation freeze threshold 0:700
        btree index "app.public.b":
            ERROR:  XX002: item order invariant violated for index "b"
            DETAIL:  Lower index tid=(1,2)
        query was: SELECT 1
        heap table "app.public.dropped":
            ERROR:  XX000: could not open relation with OID 16400
        btree index "app.public.c":
            ERROR:  40001: canceling statement due to conflict with recovery
        """, true);

        assertThat(report.damage())
                .containsExactly(
                        "heap table \"app.public.a\", block 3, offset 2: xmin 9 precedes relation freeze threshold 0:700",
                        "btree index \"app.public.b\": item order invariant violated for index \"b\"");
        assertThat(report.unchecked()).singleElement().asString().contains("conflict with recovery");
    }

    @Test
    void manyOtherErrorsHideNoDamage() throws IOException {
        var others = "btree index \"d.s.other\":\n    ERROR:  40001: canceling statement\n".repeat(10_000);
        var output =
                others + "btree index \"d.s.broken\":\n    ERROR:  XX002: item order invariant violated\n" + others;
        var kept = new StringBuilder();

        Amcheck.condense(new ByteArrayInputStream(output.getBytes(StandardCharsets.UTF_8)), true, kept);

        assertThat(Amcheck.Report.parse(kept.toString(), true).damage())
                .singleElement()
                .asString()
                .contains("broken");
        assertThat(kept.length()).isLessThan(10_000);
    }
}
