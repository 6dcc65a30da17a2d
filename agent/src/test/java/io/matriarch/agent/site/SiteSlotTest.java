package io.matriarch.agent.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SiteSlotTest {

    private static final long CAP = 1_000;
    private static final SiteQuery OWN = server("1", 2, 4_800);

    private static SiteQuery server(String system, int timeline, long redo) {
        return new SiteQuery(
                new SystemIdentifier(system),
                false,
                new Timeline(timeline),
                new Lsn(5_000),
                Optional.empty(),
                new Timeline(timeline),
                new Lsn(redo),
                Optional.empty(),
                List.of(),
                new TreeMap<>());
    }

    @Test
    void retainsWalFromTheLastCheckpointThatBothSitesHave() {
        assertThat(SiteSlot.target(OWN, List.of(server("1", 2, 4_100), server("1", 2, 4_500)), CAP))
                .isEqualTo(new Lsn(4_500));
        assertThat(SiteSlot.target(OWN, List.of(server("1", 2, 4_900)), CAP)).isEqualTo(new Lsn(4_800));
    }

    @Test
    void retainsUpToTheCapForASiteThatIsAwayFarBehindOrOnAnotherHistory() {
        assertThat(SiteSlot.target(OWN, List.of(), CAP)).isEqualTo(new Lsn(4_000));
        assertThat(SiteSlot.target(OWN, List.of(server("1", 2, 10), server("1", 1, 4_900), server("2", 2, 4_900)), CAP))
                .isEqualTo(new Lsn(4_000));
    }
}
