package io.matriarch.agent.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.Lsn;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CachedWalEndTest {

    private static final Optional<Lsn> FOUND = Optional.of(new Lsn(900));

    private final CachedWalEnd end = new CachedWalEnd();

    @Test
    void remembersWhatWasFound() {
        end.settle(FOUND, end.growths());
        assertThat(end.known()).isEqualTo(FOUND);
        end.grow();
        assertThat(end.known()).isEmpty();
    }

    @Test
    void forgetsWhatWasFoundWhileTheServerWasBeingStarted() {
        end.grow();
        var before = end.growths();
        end.settle(FOUND, before);
        end.grow();
        assertThat(end.known()).as("found before it ran").isEmpty();
        end.settle(FOUND, before);
        assertThat(end.known()).as("looked for before it ran, and told after").isEmpty();
    }
}
