package io.matriarch.agent.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.supervisor.LostClients.Silence;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LostClientsTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    @Test
    void aClientIsLostOnceTheEighthRetransmissionStaysUnanswered() {
        var sent = new Silence(0, 7, 7).next(8, 52 * SECOND);
        assertThat(sent.isLostClient(52 * SECOND)).isFalse();
        assertThat(sent.next(8, 53 * SECOND).isLostClient(53 * SECOND)).isTrue();
    }

    @Test
    void quickRetransmissionsDoNotShortenTheWait() {
        var silence = new Silence(0, 12, 11);
        assertThat(silence.isSuspectServer(14 * SECOND)).isFalse();
        assertThat(silence.isSuspectServer(15 * SECOND)).isTrue();
        assertThat(silence.isLostClient(30 * SECOND)).isFalse();
        assertThat(silence.next(1, 40 * SECOND)).isEqualTo(new Silence(40 * SECOND, 1, 0));
    }
}
