package io.matriarch.agent.postgres.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.internal.backup.Stanza.Archive;
import io.matriarch.protocol.agent.ArchiveReport;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** With what pgBackRest 2.45 says. */
class BackrestInfoTest {

    private static final String REFUSED = """
            [{"archive":[],"backup":[],"cipher":"aes-256-cbc","db":[],"name":"pg-test","repo":[{"cipher":"aes-256-cbc","key":1,\
            "status":{"code":99,"message":"[ProtocolError] HTTP request failed with 403 (Forbidden):\\n*** Path/Query ***:\\n\
            GET /pgsql/?delimiter=%2F\\n*** Response Content ***:\\n<?xml version='1.0' encoding='UTF-8'?><Error>\
            <Code>SignatureDoesNotMatch</Code><Message>Forbidden</Message></Error>"}}],\
            "status":{"code":99,"lock":{"backup":{"held":false}},"message":"other"}}]""";

    private static final String OF_TWO_SYSTEMS = """
            [{"archive":[{"database":{"id":1,"repo-key":1},"id":"15-1","max":"000000050000000000000011","min":"00000005000000000000000E"},\
            {"database":{"id":2,"repo-key":1},"id":"15-2","max":null,"min":null}],"backup":[{"archive":{"start":"000000050000000000000010",\
            "stop":"000000050000000000000010"},"backrest":{"format":5,"version":"2.45"},"database":{"id":1,"repo-key":1},"error":false,\
            "info":{"delta":30555648,"repository":{"delta":5820404,"size":5820404},"size":30555648},"label":"20261222-045846F",\
            "lsn":{"start":"0/10000028","stop":"0/100003A0"},"prior":null,"reference":null,\
            "timestamp":{"start":1797915526,"stop":1797915532},"type":"full"}],"cipher":"aes-256-cbc",\
            "db":[{"id":1,"repo-key":1,"system-id":7721986817803531660,"version":"15"},\
            {"id":2,"repo-key":1,"system-id":7721988505621583851,"version":"15"}],"name":"pg-clone",\
            "repo":[{"cipher":"aes-256-cbc","key":1,"status":{"code":0,"message":"ok"}}],\
            "status":{"code":0,"lock":{"backup":{"held":false}},"message":"ok"}}]""";

    @Test
    void saysWhyAStoreRefuses() {
        var report = BackrestInfo.parse(REFUSED).report(Optional.empty());
        assertThat(report.backups()).isEmpty();
        assertThat(report.trouble())
                .contains(
                        "pgBackRest: [ProtocolError] HTTP request failed with 403 (Forbidden): SignatureDoesNotMatch");
    }

    @Test
    void aRepositoryWithoutAStanzaIsNoTrouble() {
        var report = BackrestInfo.parse("""
                [{"archive":[],"backup":[],"db":[],"name":"pg-test","repo":[{"cipher":"none","key":1,\
                "status":{"code":1,"message":"missing stanza path"}}],"status":{"code":1,"message":"missing stanza path"}}]""").report(Optional.empty());
        assertThat(report.trouble()).isEmpty();
        assertThat(report.archivedUpTo()).isEmpty();
    }

    @Test
    void whatAFormerClusterOfTheNameHasThereIsNoBackupOfThis() {
        var stanza = BackrestInfo.parse(OF_TWO_SYSTEMS);
        assertThat(stanza.archives()).extracting(Archive::name).containsExactly("15-1", "15-2");
        assertThat(stanza.archives().getFirst().backups()).singleElement().satisfies(kept -> {
            assertThat(kept.backup().label()).isEqualTo("20261222-045846F");
            assertThat(kept.timeline()).isEqualTo(new Timeline(5));
        });
        assertThat(stanza.current().orElseThrow().system()).isEqualTo(new SystemIdentifier("7721988505621583851"));
        assertThat(stanza.report(Optional.empty()))
                .isEqualTo(new ArchiveReport(List.of(), Optional.empty(), Optional.empty()));
    }

    @Test
    void anErrorIsOneLine() {
        assertThat(BackrestInfo.brief("""
                P00  ERROR: [028]: backup and archive info files exist but do not match the database
                            HINT: is this the correct stanza?
                P00   INFO: stanza-create command end: aborted"""))
                .isEqualTo("ERROR: [028]: backup and archive info files exist but do not match the database"
                        + " HINT: is this the correct stanza?");
    }

    @Test
    void anErrorHasNothingThatCannotBeRead() {
        assertThat(BackrestInfo.brief("""
                [FormatError] unable to load info file:
                FormatError: key/value found outside of section at line 1: \uFFFDv\uFFFDe
                FormatError: key/value found outside of section at line 1: \uFFFDv\uFFFDe
                HINT: has a stanza-create been performed?
                HINT: has a stanza-create been performed?"""))
                .isEqualTo("[FormatError] unable to load info file: HINT: has a stanza-create been performed?");
    }

    @Test
    void rawBytesInAMessageDoNotHideIt() {
        assertThat(BackrestInfo.parse(REFUSED.replace("GET /pgsql", "\u0001"))
                        .trouble()
                        .orElseThrow())
                .contains("SignatureDoesNotMatch");
    }
}
