package io.matriarch.orchestrator.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.ssh.HostKeyScan.HostKey;
import io.matriarch.orchestrator.ssh.HostKeyScan.Result;
import io.matriarch.orchestrator.survey.HostKeyTrust.Addition;
import io.matriarch.orchestrator.survey.HostKeyTrust.Verdict;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class HostKeyTrustTest {

    private static final HostKey KEY = new HostKey("SHA256:abc", "10.0.0.1 ssh-ed25519 AAAA");
    private static final Path SERVERS = Path.of("/server/known_hosts");
    private static final Path OPERATORS = Path.of("/operator/known_hosts");

    private static Verdict decide(Result scan, boolean acceptNew) {
        return HostKeyTrust.decide("10.0.0.1", scan, SERVERS, acceptNew);
    }

    @Test
    void trustsANewKeyOnlyOnRequest() {
        assertThat(decide(new Result.Unknown(KEY), true))
                .isEqualTo(new Verdict.Added(new Addition("10.0.0.1", KEY, "new")));
        assertThat(decide(new Result.Unknown(KEY), false)).isInstanceOfSatisfying(Verdict.Refused.class, refused -> {
            assertThat(refused.finding().message()).contains("SHA256:abc");
            assertThat(refused.finding().remedy().orElseThrow()).contains("--accept-new-host-keys");
        });
    }

    @Test
    void copiesAKeyThatTheOperatorKnows() {
        assertThat(decide(new Result.Recorded(KEY, SERVERS), false)).isEqualTo(new Verdict.Known());
        assertThat(decide(new Result.Recorded(KEY, OPERATORS), false))
                .isEqualTo(new Verdict.Added(new Addition("10.0.0.1", KEY, "from /operator/known_hosts")));
    }

    @Test
    void neverTrustsAChangedKey() {
        assertThat(decide(new Result.Changed(KEY, SERVERS), true)).isInstanceOf(Verdict.Refused.class);
        assertThat(decide(new Result.Changed(KEY, OPERATORS), true)).isInstanceOf(Verdict.Refused.class);
    }
}
