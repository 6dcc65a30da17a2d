package io.matriarch.orchestrator.route;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.matriarch.orchestrator.wire.Problem.Violation;
import io.matriarch.protocol.command.Refusal;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A refused request, which the router turns into a problem document. It has no stack trace, because it is not a
 * failure.
 */
public final class Rejection extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient Fault fault;
    private final transient List<Violation> violations;
    private final transient Map<String, String> headers;
    private final transient Optional<String> condition;

    public Rejection(Fault fault, String detail) {
        this(fault, detail, List.of());
    }

    public Rejection(Fault fault, String detail, List<Violation> violations) {
        this(fault, detail, violations, Map.of(), Optional.empty());
    }

    private Rejection(
            Fault fault,
            String detail,
            List<Violation> violations,
            Map<String, String> headers,
            Optional<String> condition) {
        super(detail, null, false, false);
        this.fault = fault;
        this.violations = List.copyOf(violations);
        this.headers = headers;
        this.condition = condition;
    }

    public static Rejection of(Refusal refusal) {
        var condition = refusal instanceof Refusal.NotReady notReady ? notReady.condition() : Optional.<String>empty();
        return new Rejection(Fault.of(refusal), refusal.sentence(), List.of(), Map.of(), condition);
    }

    public Optional<String> condition() {
        return condition;
    }

    /** For a known path whose method is not in {@code allowed}. */
    public static Rejection ofMethod(String method, Collection<String> allowed) {
        var methods = String.join(", ", allowed);
        return new Rejection(Fault.METHOD_NOT_ALLOWED, "method %s is not allowed; use %s".formatted(method, methods))
                .withHeader("Allow", methods);
    }

    /** This rejection with one response header. */
    public Rejection withHeader(String name, String value) {
        return new Rejection(fault, detail(), violations, Map.of(name, value), condition);
    }

    public Fault fault() {
        return fault;
    }

    public String detail() {
        return String.valueOf(getMessage());
    }

    public List<Violation> violations() {
        return violations;
    }

    public HttpResponse addHeadersTo(HttpResponse response) {
        return response.addHeaders(headers.entrySet().stream()
                .<HttpHeader>map(header -> RawHeader.create(header.getKey(), header.getValue()))
                .toList());
    }
}
