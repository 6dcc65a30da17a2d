package io.matriarch.orchestrator.route;

import io.matriarch.orchestrator.wire.Problem;
import io.matriarch.orchestrator.wire.Problem.Violation;
import io.matriarch.protocol.command.Refusal;
import java.util.List;
import java.util.Optional;

/**
 * A kind of error, with its HTTP status.
 *
 * @param code a stable word for programs
 * @param title the same for every occurrence
 */
public record Fault(int status, String code, String title) {

    public static final Fault MALFORMED_REQUEST = new Fault(400, "malformed-request", "Malformed request");
    static final Fault MALFORMED_JSON = new Fault(400, "malformed-json", "The body is not valid JSON");
    public static final Fault INVALID_NAME = new Fault(400, "invalid-name", "Invalid name");
    static final Fault INVALID_PARAMETER = new Fault(400, "invalid-parameter", "Invalid query parameter or header");
    public static final Fault UNAUTHORIZED = new Fault(401, "unauthorized", "Authentication required");
    public static final Fault TOKEN_EXPIRED = new Fault(401, "token-expired", "The token has expired");
    public static final Fault TOKEN_REVOKED = new Fault(401, "token-revoked", "The token was revoked");
    public static final Fault FOREIGN_ORIGIN = new Fault(403, "foreign-origin", "Cross-origin request rejected");
    public static final Fault FORBIDDEN = new Fault(403, "forbidden", "The token does not allow this request");
    public static final Fault NO_SUCH_RESOURCE = new Fault(404, "no-such-resource", "Resource not found");
    static final Fault NO_SUCH_CLUSTER = new Fault(404, "no-such-cluster", "Cluster not found");
    public static final Fault NO_SUCH_TOKEN = new Fault(404, "no-such-token", "Token not found");
    public static final Fault TOKEN_EXISTS = new Fault(409, "token-exists", "An active token has this name");
    public static final Fault TOO_MANY_TOKENS = new Fault(409, "too-many-tokens", "Too many active tokens");
    static final Fault METHOD_NOT_ALLOWED = new Fault(405, "method-not-allowed", "Method not allowed");
    public static final Fault PRECONDITION_FAILED =
            new Fault(412, "precondition-failed", "The cluster state has changed");
    public static final Fault TOO_LARGE = new Fault(413, "too-large", "Request too large");
    public static final Fault UNSUPPORTED_MEDIA_TYPE =
            new Fault(415, "unsupported-media-type", "The body must be application/json");
    public static final Fault MISDIRECTED = new Fault(421, "misdirected", "Host header not allowed");
    static final Fault INVALID_BODY = new Fault(422, "invalid-body", "Invalid request body");
    public static final Fault INVALID_INVENTORY = new Fault(422, "invalid-inventory", "Invalid inventory");
    public static final Fault NOT_RESTORABLE = new Fault(409, "not-restorable", "No backup leads to that target");
    public static final Fault APPLY_REFUSED = new Fault(409, "apply-refused", "A cluster refused the inventory");
    public static final Fault KEY_REUSED =
            new Fault(422, "idempotency-key-reused", "The idempotency key was used for another request");
    public static final Fault TOO_MANY = new Fault(429, "limit-reached", "A limit of the server is reached");
    public static final Fault TOO_MANY_LOGINS = new Fault(429, "too-many-failed-logins", "Too many failed logins");
    public static final Fault INTERNAL = new Fault(500, "internal", "Internal server error");
    public static final Fault NOT_READY =
            new Fault(503, "server-not-ready", "Matriarch is starting or cannot reach its journal");
    public static final Fault TIMED_OUT = new Fault(504, "timed-out", "Timed out, outcome unknown");

    /** Maps a refused command to 404 for something that does not exist, or else to 409. */
    public static Fault of(Refusal refusal) {
        return switch (refusal) {
            case Refusal.NoSuchCluster r -> NO_SUCH_CLUSTER;
            case Refusal.NoSuchInstance r -> new Fault(404, r.code(), "Instance not found");
            case Refusal.AlreadyDeclared _,
                    Refusal.NotReady _,
                    Refusal.Busy _,
                    Refusal.NoCandidate _,
                    Refusal.AlreadyLeads _,
                    Refusal.LeadsTheCluster _,
                    Refusal.NothingToDo _,
                    Refusal.Unfenced _,
                    Refusal.Contradiction _,
                    Refusal.Guarded _,
                    Refusal.PlanChanged _ -> new Fault(409, refusal.code(), "Command refused");
        };
    }

    public Problem at(String path, String detail, List<Violation> violations) {
        return new Problem(
                "urn:matriarch:problem:" + code, title, status, detail, path, code, violations, Optional.empty());
    }
}
