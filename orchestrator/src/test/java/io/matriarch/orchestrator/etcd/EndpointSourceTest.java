package io.matriarch.orchestrator.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class EndpointSourceTest {

    private static final List<String> A = List.of("http://10.0.0.1:2379");
    private static final List<String> B = List.of("http://10.0.0.2:2379");
    private static final List<String> C = List.of("http://10.0.0.3:2379");

    @Test
    void whicheverHasChangedLastCounts() {
        var regrouped = EndpointSource.NONE.next(A, A).next(A, B);

        assertThat(regrouped.next(A, B).endpoints()).isEqualTo(B);
        assertThat(regrouped.next(A, C).endpoints()).isEqualTo(C);
        assertThat(regrouped.next(C, B).endpoints()).isEqualTo(C);
    }

    @Test
    void aGroupOfAnotherEtcdStaysIgnored() {
        assertThat(EndpointSource.NONE.next(A, B).next(A, C).endpoints()).isEqualTo(A);
    }

    @Test
    void theGroupKeepsTls() {
        var configured = List.of("https://10.0.0.1:2379");

        assertThat(EndpointSource.NONE.next(configured, A).next(configured, B).endpoints())
                .containsExactly("https://10.0.0.2:2379");
    }
}
