package io.matriarch.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** With what pgBackRest 2.45 says. */
class BackrestInfoTest {

    private static final String REFUSED = """
            [{"archive":[],"backup":[],"cipher":"aes-256-cbc","db":[],"name":"pg-test","repo":[{"cipher":"aes-256-cbc","key":1,\
            "status":{"code":99,"message":"[ProtocolError] HTTP request failed with 403 (Forbidden):\\n*** Path/Query ***:\\n\
            GET /pgsql/?delimiter=%2F\\n*** Response Content ***:\\n<?xml version='1.0' encoding='UTF-8'?><Error>\
            <Code>SignatureDoesNotMatch</Code><Message>Forbidden</Message></Error>"}}],\
            "status":{"code":99,"lock":{"backup":{"held":false}},"message":"other"}}]""";

    @Test
    void saysWhyAStoreRefuses() throws IOException {
        assertThat(BackrestInfo.problem(REFUSED))
                .contains(
                        "pgBackRest: [ProtocolError] HTTP request failed with 403 (Forbidden): SignatureDoesNotMatch");
    }

    @Test
    void aRepositoryWithoutAStanzaIsNoTrouble() throws IOException {
        var problem = BackrestInfo.problem("""
                [{"archive":[],"backup":[],"db":[],"name":"pg-test","repo":[{"cipher":"none","key":1,\
                "status":{"code":1,"message":"missing stanza path"}}],"status":{"code":1,"message":"missing stanza path"}}]""");
        assertThat(problem).isEmpty();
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
    void rawBytesInAMessageDoNotHideIt() throws IOException {
        assertThat(BackrestInfo.problem(REFUSED.replace("GET /pgsql", "\u0001")).orElseThrow())
                .contains("SignatureDoesNotMatch");
    }
}
