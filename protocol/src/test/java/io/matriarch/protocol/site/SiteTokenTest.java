package io.matriarch.protocol.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SiteTokenTest {

    private static final SiteToken TOKEN = new SiteToken(
            new OperationId("op-7"),
            3,
            new ClusterName("pg-west"),
            new SystemIdentifier("7412"),
            new Timeline(4),
            Lsn.parse("1/A0000028"),
            new Timeline(6));

    /** The other installation may run another release. */
    @Test
    void theTextsOfTokenAndRecordAreFixed() {
        var text = "site1:op-7:3:pg-west:7412:4:1/A0000028:6:71a1ef36";
        assertThat(TOKEN.text()).isEqualTo(text);
        assertThat(SiteRecord.parse("3,demoted," + text))
                .contains(new SiteRecord(3, SiteRole.DEMOTED, Optional.of(TOKEN)));
        assertThat(TOKEN.refusal().text()).isEqualTo("4,standby");
    }

    @Test
    void aTruncatedOrMistypedTokenIsNone() {
        var text = TOKEN.text();
        for (var i = 0; i < text.length(); i++) {
            assertThat(SiteToken.parse(text.substring(0, i))).isEmpty();
            assertThat(SiteToken.parse(
                            text.substring(0, i) + (text.charAt(i) == '5' ? '6' : '5') + text.substring(i + 1)))
                    .isEmpty();
        }
    }
}
