package io.matriarch.orchestrator.http;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.util.ByteString;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The web console's static files at {@code /ui/}. They hold no data and need no token; the page calls the API like any other client.
 * They are not part of the API, so the OpenAPI document does not list them.
 */
final class ConsoleResource {

    /** Where the module {@code console} puts the files on the class path. */
    private static final String PACKAGED = "/io/matriarch/console/";

    private static final String INDEX = "index.html";

    /** No other name is looked up. */
    private static final Map<String, ContentType> TYPES = Map.of(
            INDEX,
            ContentTypes.TEXT_HTML_UTF8,
            "console.js",
            ContentTypes.parse("text/javascript; charset=UTF-8"),
            "console.css",
            ContentTypes.parse("text/css; charset=UTF-8"),
            "icon.svg",
            ContentTypes.parse("image/svg+xml"),
            "licences.txt",
            ContentTypes.TEXT_PLAIN_UTF8);

    private static final String POLICY = String.join(
            "; ",
            "default-src 'none'",
            "script-src 'self'",
            "style-src 'self'",
            "img-src 'self'",
            "connect-src 'self'",
            "base-uri 'none'",
            "form-action 'none'",
            "frame-ancestors 'none'",
            "require-trusted-types-for 'script'");

    private final Map<String, HttpResponse> files = new HashMap<>();

    ConsoleResource() {
        TYPES.forEach((name, type) -> {
            try (var stream = ConsoleResource.class.getResourceAsStream(PACKAGED + name)) {
                if (stream != null) {
                    files.put(name, response(type, stream.readAllBytes()));
                }
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        });
    }

    List<Route> routes() {
        return List.of(
                Route.get("/ui", this::index).withoutToken(),
                Route.get("/ui/{file}", call -> file(call.captures().getOrDefault("file", INDEX)))
                        .withoutToken());
    }

    /** The page's links are relative, so that a proxy may add a prefix; they need the trailing slash. */
    private CompletionStage<HttpResponse> index(Call call) {
        return call.path().endsWith("/")
                ? file(INDEX)
                : CompletableFuture.completedStage(
                        Responses.with(HttpResponse.create().withStatus(302), "Location", "ui/"));
    }

    private CompletionStage<HttpResponse> file(String name) {
        var response = files.get(name);
        if (response == null) {
            throw new Rejection(
                    Fault.NO_SUCH_RESOURCE,
                    files.isEmpty()
                            ? "this build does not include the console"
                            : "unknown path; the console is at /ui/");
        }
        return CompletableFuture.completedStage(response);
    }

    private static HttpResponse response(ContentType type, byte[] content) {
        return HttpResponse.create()
                .withEntity(HttpEntities.create(type, ByteString.fromArray(content)))
                .addHeader(RawHeader.create("Content-Security-Policy", POLICY))
                .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"))
                .addHeader(RawHeader.create("Referrer-Policy", "same-origin"))
                // The names stay the same across upgrades.
                .addHeader(RawHeader.create("Cache-Control", "no-cache"));
    }
}
