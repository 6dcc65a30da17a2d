package io.matriarch.orchestrator.http;

import static io.matriarch.orchestrator.http.Schemas.described;

import akka.http.javadsl.model.HttpMethods;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.orchestrator.request.NoBody;
import io.matriarch.orchestrator.route.Parameter;
import io.matriarch.orchestrator.route.Reply;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.route.RouteRules;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;

/** Builds {@code openapi.json} from the routes. */
final class OpenApiDocument {

    private static final JsonMapper JSON = new JsonMapper();

    private static final String TOKEN = "Required when `matriarch.http.token` or `token-file` is set."
            + " `x-role` of an operation is the least role that it requires (default: viewer for GET, else admin)."
            + " `x-scope` says what a token for some clusters only gets: `cluster`, the operation if the path names one of them"
            + " (the default below `/v1/clusters/{name}`); `filtered`, the operation for its clusters;"
            + " `all-clusters`, status 403 (the default elsewhere).";

    private final Schemas schemas = new Schemas();
    private final SortedSet<Integer> errors = new TreeSet<>();

    private OpenApiDocument() {}

    /** @param notice says that the file is generated */
    static JsonNode of(List<Route> routes, String notice) throws JsonProcessingException {
        return new OpenApiDocument().document(routes, notice);
    }

    private JsonNode document(List<Route> routes, String notice) throws JsonProcessingException {
        var document = JSON.createObjectNode().put("openapi", "3.1.0").put("x-generated", notice);
        document.putObject("info")
                .put("title", "Matriarch")
                .put("version", "1")
                .put("summary", "High availability for PostgreSQL, with a journal of every decision.")
                .put(
                        "description",
                        "A command returns once it is in the journal; later events report its outcome."
                                + " Errors are RFC 9457 problem details.")
                .putObject("license")
                .put("name", "Apache-2.0")
                .put("identifier", "Apache-2.0");
        document.putArray("servers").addObject().put("url", "http://127.0.0.1:7400");
        var security = document.putArray("security");
        security.addObject().putArray("token");
        security.addObject();
        var paths = document.putObject("paths");
        for (var route : routes) {
            paths.withObjectProperty(route.template()).set(word(route.method().name()), operation(route));
        }
        var components = document.putObject("components");
        var token = components.putObject("securitySchemes").putObject("token");
        token.put("type", "http").put("scheme", "bearer").put("description", TOKEN);
        var parameters = components.putObject("parameters");
        RouteRules.SHARED_PARAMETERS.forEach(parameter -> parameters.set(key(parameter), parameter(parameter)));
        var responses = components.putObject("responses");
        errors.forEach(status -> responses.set("Problem" + status, response(RouteRules.problem(status))));
        components.putObject("schemas").setAll(schemas.named());
        return document;
    }

    private ObjectNode operation(Route route) throws JsonProcessingException {
        var contract = route.contract();
        if (contract.summary().isEmpty() || contract.replies().isEmpty()) {
            throw new IllegalStateException("%s %s needs a contract with a summary and a reply"
                    .formatted(route.method().name(), route.template()));
        }
        var operation = described(JSON.createObjectNode().put("summary", contract.summary()), contract.description());
        route.role()
                .ifPresentOrElse(
                        role -> operation
                                .put("x-role", role.word())
                                .put("x-scope", word(route.scope().name())),
                        () -> operation.putArray("security"));
        for (var parameter : RouteRules.parameters(route)) {
            operation
                    .withArrayProperty("parameters")
                    .add(
                            RouteRules.SHARED_PARAMETERS.contains(parameter)
                                    ? reference("parameters/" + key(parameter))
                                    : parameter(parameter));
        }
        if (route.isWrite()) {
            operation.set("requestBody", requestBody(route));
        }
        var responses = operation.putObject("responses");
        contract.replies().forEach(reply -> responses.set(Integer.toString(reply.status()), response(reply)));
        for (var status : RouteRules.errors(route)) {
            errors.add(status);
            responses.set(status.toString(), reference("responses/Problem" + status));
        }
        return operation;
    }

    private ObjectNode requestBody(Route route) throws JsonProcessingException {
        var body = route.contract().body();
        var schema = schemas.of(body.type());
        var definition = schemas.definitionOf(schema);
        var required = !definition.path("required").isEmpty() || definition.has("minProperties");
        var request = described(JSON.createObjectNode().put("required", required), body.description());
        var content = request.putObject("content").putObject(Reply.JSON);
        content.set("schema", schema);
        if (route.method().equals(HttpMethods.POST) || !body.type().equals(NoBody.class)) {
            content.set("example", JSON.readTree(body.example()));
        }
        return request;
    }

    private ObjectNode response(Reply reply) {
        var response = described(JSON.createObjectNode(), reply.description());
        for (var content : reply.contents()) {
            var schema = schemas.of(content.type());
            response.withObjectProperty("content")
                    .putObject(content.mediaType())
                    .set("schema", content.isList() ? Schemas.listOf(schema) : schema);
        }
        for (var header : reply.headers()) {
            response.withObjectProperty("headers")
                    .set(header.name(), parameter(header).without(List.of("name", "in")));
        }
        return response;
    }

    private ObjectNode parameter(Parameter parameter) {
        var node = JSON.createObjectNode()
                .put("name", parameter.name())
                .put("in", word(parameter.place().name()));
        if (parameter.place() == Parameter.Place.PATH) {
            node.put("required", true);
        }
        var types = parameter.types().stream().map(schemas::of).toList();
        var first = types.getFirst();
        parameter.min().ifPresent(limit -> Constraints.least(first, limit));
        parameter.max().ifPresent(limit -> Constraints.most(first, limit));
        parameter.defaultValue().ifPresent(usual -> first.put("default", usual));
        if (parameter.types().contains(boolean.class)) {
            first.put("default", false);
        }
        if (types.size() == 1) {
            node.set("schema", first);
        } else {
            node.putObject("schema").putArray("oneOf").addAll(types);
        }
        parameter.example().ifPresent(example -> node.set("example", JSON.valueToTree(example)));
        return described(node, parameter.description());
    }

    private static ObjectNode reference(String component) {
        return JSON.createObjectNode().put("$ref", "#/components/" + component);
    }

    /** {@code If-Match} as {@code ifMatch}. */
    private static String key(Parameter parameter) {
        var name = parameter.name().replace("-", "");
        return Character.toLowerCase(name.charAt(0)) + name.substring(1);
    }

    private static String word(String constant) {
        return constant.toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
