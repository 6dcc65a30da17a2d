package io.matriarch.orchestrator.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.matriarch.orchestrator.wire.StateBody;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.persistence.testing.SampleEvents;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.value.Is;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SchemasTest {

    record Sample(
            @JsonProperty("lag_bytes") long lagBytes,
            @Is(InstanceId.class) Optional<List<String>> members,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> notes,
            @JsonIgnore String hidden) {

        public boolean isLate() {
            return lagBytes > 0;
        }
    }

    record Link(URI target) {}

    private final Schemas schemas = new Schemas();

    @Test
    void hasTheFieldsThatTheMapperWritesAndRequiresThoseThatItNeverLeavesOut() {
        var schema = schemas.definitionOf(schemas.of(Sample.class));

        assertThat(schema.path("properties").properties())
                .map(Map.Entry::getKey)
                .containsExactlyInAnyOrder("lag_bytes", "members", "notes", "late");
        assertThat(schema.path("required")).map(JsonNode::asText).containsExactlyInAnyOrder("lag_bytes", "late");
        assertThat(schema.at("/properties/members/items/$ref").asText()).isEqualTo("#/components/schemas/InstanceId");
    }

    @Test
    void refusesToGuessTheJsonOfAForeignType() {
        assertThatThrownBy(() -> schemas.of(Link.class)).hasMessageContaining("java.net.URI");
    }

    @Test
    void describesAReplayedStateDownToItsSealedTypes() {
        var state = SampleEvents.richState();
        JsonNode body =
                WireJson.lenient().valueToTree(new StateBody(state.name().value(), 1, state));
        var schema = schemas.of(StateBody.class);
        schema.putObject("components").putObject("schemas").setAll(schemas.named());

        assertThat(body.at("/state/change/kind").isTextual()).isTrue();
        assertThat(SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                        .getSchema(schema.toString())
                        .validate(body.toString(), InputFormat.JSON))
                .isEmpty();
    }
}
