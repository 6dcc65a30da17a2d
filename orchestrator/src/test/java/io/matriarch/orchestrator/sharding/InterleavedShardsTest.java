package io.matriarch.orchestrator.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import akka.cluster.sharding.typed.HashCodeMessageExtractor;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InterleavedShardsTest {

    @ParameterizedTest
    @ValueSource(strings = {"pg-s%04d", "pg-%d", "pg-%d-prod"})
    void halfOfTheShardsHoldHalfOfANumberedFleet(String pattern) {
        var moved = IntStream.range(0, 32)
                .mapToObj(Integer::toString)
                .sorted(InterleavedShards.ORDER)
                .limit(16)
                .toList();
        var shards = new HashCodeMessageExtractor<>(32);

        assertThat(IntStream.rangeClosed(1, 300)
                        .mapToObj(pattern::formatted)
                        .map(shards::shardId)
                        .filter(moved::contains))
                .hasSizeBetween(145, 155);
    }
}
