package io.matriarch.orchestrator.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.OperationId;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends every operation of the OpenAPI document with every role and scope, and expects what the document says. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class RolesTest {

    private static final String CONFIGURED = "the-configured-token";
    private static final List<String> ROLES = List.of("viewer", "operator", "admin");

    private final TestApi api = TestApi.withToken(CONFIGURED);
    private final HttpClient client = HttpClient.newHttpClient();
    private final JsonNode document =
            api.get("/v1/openapi.json", "Authorization", "Bearer " + CONFIGURED).json();

    RolesTest() throws Exception {
        api.clusters.react((_, _) -> FakeClusters.refused(new Refusal.Busy("a restore", new OperationId("op-1"))));
    }

    @AfterAll
    void stop() {
        api.close();
    }

    @ParameterizedTest
    @CsvSource({
        "viewer,''", "viewer,pg-test", "viewer,pg-other",
        "operator,''", "operator,pg-test", "operator,pg-other",
        "admin,''", "admin,pg-test", "admin,pg-other"
    })
    void aTokenGetsWhatItsRoleAndClustersAllowAndIsToldSo(String role, String cluster) throws Exception {
        var request = "{\"name\":\"%s-%s\",\"role\":\"%s\"%s}"
                .formatted(role, cluster, role, cluster.isEmpty() ? "" : ",\"clusters\":[\"%s\"]".formatted(cluster));
        var token = api.post("/v1/tokens", request, "Authorization", "Bearer " + CONFIGURED)
                .json()
                .path("token")
                .asText();
        var permitted = new ArrayList<String>();

        for (var operation : operations().toList()) {
            var hasRole = ROLES.indexOf(role) >= ROLES.indexOf(operation.role());
            var inScope = cluster.isEmpty() || !operation.scope().equals("all-clusters");
            // The path and the example inventory name pg-test.
            var ofOtherCluster = cluster.equals("pg-other")
                    && (operation.scope().equals("cluster")
                            || operation.template().equals("/v1/apply"));
            var commands = api.clusters.commands().size();

            var status = send(operation, token);

            if (operation.isOpen() || (hasRole && inScope && !ofOtherCluster)) {
                assertThat(status).as("%s", operation).isNotIn(401, 403, 429, 500);
            } else {
                assertThat(status).as("%s", operation).isEqualTo(403);
                assertThat(api.clusters.commands()).hasSize(commands);
            }
            if (operation.isOpen() || (hasRole && inScope)) {
                permitted.add(operation.toString());
            }
        }

        assertThat(api.get("/v1/whoami", "Authorization", "Bearer " + token)
                        .json()
                        .path("operations"))
                .map(JsonNode::asText)
                .containsExactlyInAnyOrderElementsOf(permitted);
    }

    @ParameterizedTest
    @MethodSource("operations")
    void theConfiguredTokenIsAnAdminAndNoTokenGetsOnlyWhatIsOpen(Operation operation) throws Exception {
        assertThat(send(operation, CONFIGURED)).isNotIn(401, 403, 429, 500);
        assertThat(send(operation, "") == 401).isEqualTo(!operation.isOpen());
    }

    /** So that a change of both the route and the document is a decision. */
    @Test
    void whatDeletesDataOrRevealsSecretsRequiresAnAdminAndNoChangeIsAViewers() {
        assertThat(operations().filter(operation -> operation.role().equals("admin")))
                .map(Operation::toString)
                .contains(
                        "POST /v1/apply",
                        "POST /v1/clusters/{name}/restore",
                        "POST /v1/clusters/{name}/imports",
                        "POST /v1/clusters/{name}/imports/verify",
                        "POST /v1/clusters/{name}/imports/switch",
                        "POST /v1/clusters/{name}/imports/finish",
                        "POST /v1/clusters/{name}/imports/abort",
                        "DELETE /v1/clusters/{name}",
                        "DELETE /v1/clusters/{name}/instances/{id}",
                        "GET /v1/journal/backup",
                        "GET /v1/tokens",
                        "POST /v1/tokens");
        assertThat(operations().filter(operation -> !operation.method().equals("GET")))
                .noneMatch(operation -> operation.isOpen() || operation.role().equals("viewer"));
    }

    private int send(Operation operation, String token) throws IOException, InterruptedException {
        var example = operation.node().at("/requestBody/content/application~1json/example");
        var request = api.request(operation
                        .template()
                        .replace("{name}", "pg-test")
                        .replace("{id}", "pg-test-2")
                        .replaceAll("\\{\\w+}", "other"))
                .header("Content-Type", "application/json")
                .method(operation.method(), BodyPublishers.ofString(example.isMissingNode() ? "" : example.toString()));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        var response = client.send(request.build(), BodyHandlers.ofInputStream());
        try (var body = response.body()) {
            if (response.headers().firstValue("Content-Length").isPresent()) {
                body.readAllBytes();
            }
        }
        return response.statusCode();
    }

    private Stream<Operation> operations() {
        return document.path("paths").properties().stream()
                .flatMap(path -> path.getValue().properties().stream()
                        .map(method -> new Operation(
                                method.getKey().toUpperCase(Locale.ROOT), path.getKey(), method.getValue())));
    }

    /** With the defaults that the document's security scheme states. */
    record Operation(String method, String template, JsonNode node) {

        boolean isOpen() {
            return node.has("security") && node.path("security").isEmpty();
        }

        String role() {
            return node.path("x-role").asText(method.equals("GET") ? "viewer" : "admin");
        }

        String scope() {
            return node.path("x-scope").asText(template.startsWith("/v1/clusters/{name}") ? "cluster" : "all-clusters");
        }

        @Override
        public String toString() {
            return method + " " + template;
        }
    }
}
