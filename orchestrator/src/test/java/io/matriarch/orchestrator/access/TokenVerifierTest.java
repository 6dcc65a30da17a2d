package io.matriarch.orchestrator.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.access.TokenVerifier.Lookup;
import io.matriarch.orchestrator.access.TokenVerifier.Use;
import io.matriarch.orchestrator.testing.FakeTokens;
import io.matriarch.persistence.token.StoredToken;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.access.Caller;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class TokenVerifierTest {

    private static final Attribution ROOT = new Attribution("root", Optional.empty(), Optional.empty());
    private static final StoredToken ALICE = new StoredToken(
            new Caller("alice", ApiRole.ADMIN, List.of()),
            "hash",
            Instant.EPOCH,
            "root",
            Instant.MAX,
            Optional.empty());

    private final FakeTokens store = new FakeTokens();
    private long nanos;
    private final TokenVerifier verifier = new TokenVerifier(store, () -> nanos, Runnable::run);

    @Test
    void aRequestSeesAChangeAtOnceAndAStreamAfterASecond() {
        assertThat(verifier.find("hash", Use.READ)).isEqualTo(new Lookup.NoSuchToken());
        store.create(ALICE, ROOT);
        assertThat(verifier.find("hash", Use.READ)).isEqualTo(new Lookup.Found(ALICE));

        var revoked = store.revoke("alice", Instant.EPOCH, ROOT).orElseThrow();
        assertThat(verifier.find("hash", Use.STREAM)).isEqualTo(new Lookup.Found(ALICE));
        nanos += Duration.ofSeconds(1).toNanos();
        assertThat(verifier.find("hash", Use.STREAM)).isEqualTo(new Lookup.Found(revoked));
    }

    @Test
    void withoutTheJournalAKnownTokenReadsForAMinuteAndChangesNothing() {
        store.create(ALICE, ROOT);
        verifier.find("hash", Use.READ);
        store.unreachable = true;

        nanos += Duration.ofSeconds(59).toNanos();
        assertThat(verifier.find("hash", Use.READ)).isEqualTo(new Lookup.Found(ALICE));
        assertThat(verifier.find("hash", Use.CHANGE)).isEqualTo(new Lookup.Unavailable());
        assertThat(verifier.find("other", Use.READ)).isEqualTo(new Lookup.Unavailable());
        nanos += Duration.ofSeconds(1).toNanos();
        assertThat(verifier.find("hash", Use.READ)).isEqualTo(new Lookup.Unavailable());

        store.unreachable = false;
        assertThat(verifier.find("hash", Use.CHANGE)).isEqualTo(new Lookup.Found(ALICE));
    }

    @Test
    void aReadThatHangsIsNeitherRepeatedNorWaitedForAgain() {
        var begun = new ArrayList<Runnable>();
        var hanging =
                new TokenVerifier(store, () -> nanos += Duration.ofSeconds(10).toNanos(), begun::add);

        for (var request = 0; request < 100; request++) {
            assertThat(hanging.find("hash", Use.CHANGE)).isEqualTo(new Lookup.Unavailable());
        }

        assertThat(begun).hasSize(1);
    }
}
