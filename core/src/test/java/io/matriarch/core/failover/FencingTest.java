package io.matriarch.core.failover;

import static io.matriarch.core.testing.Scene.aCluster;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FencingTest {

    @Test
    void anEmptiedEtcdFencesAnUnreachablePrimaryOnlyAfterOneTtl() {
        var scene = aCluster().hostVanishes(1).etcdIsEmptied();

        assertThat(signsOfLife(scene.after(ofSeconds(9))))
                .hasValueSatisfying(why -> assertThat(why).contains("etcd has lost"));
        assertThat(signsOfLife(scene.after(ofSeconds(1)))).isEmpty();
    }

    private static Optional<String> signsOfLife(Scene scene) {
        return FailoverPolicy.signsOfLife(
                scene.state(), scene.state().leader().orElseThrow(), scene.observed(), scene.now());
    }
}
