package io.matriarch.orchestrator.sharding;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.SerializerWithStringManifest;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.orchestrator.cluster.ClusterActor;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.drain.Reconnection;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.job.RestoreQuery;
import io.matriarch.protocol.spec.CatalogObject;
import java.io.IOException;
import java.io.NotSerializableException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Serializes the requests between orchestrators, and their answers, as JSON. All orchestrators run the same version.
 */
public final class ClusterMessageSerializer extends SerializerWithStringManifest {

    private static final int IDENTIFIER = 4_711_002;
    private static final String EXECUTE = "execute";
    private static final String GET_VIEW = "get-view";
    private static final String FIND_DRIFT = "find-drift";
    private static final String READ_CATALOG = "read-catalog";
    private static final String RECONNECT = "reconnect";
    private static final String RECONNECTION = "reconnection";
    private static final String CATALOG = "catalog";
    private static final String DRIFT = "drift";
    private static final String ACCEPTED = "accepted";
    private static final String REFUSED = "refused";
    private static final String VIEW = "view";
    private static final String UNDELIVERED = "undelivered";

    private final JsonMapper json = ClusterMessageJson.mapper();
    private final ActorRefResolver refs;

    /** Made by Akka. */
    public ClusterMessageSerializer(ExtendedActorSystem system) {
        this.refs = ActorRefResolver.get(Adapter.toTyped(system));
    }

    @Override
    public int identifier() {
        return IDENTIFIER;
    }

    @Override
    public String manifest(Object message) {
        return switch (message) {
            case ClusterActor.Execute m -> EXECUTE;
            case ClusterActor.GetView m -> GET_VIEW;
            case ClusterActor.FindDrift m -> FIND_DRIFT;
            case DriftReport m -> DRIFT;
            case ClusterActor.ReadCatalog m -> READ_CATALOG;
            case ClusterActor.Reconnect m -> RECONNECT;
            case Reconnection m -> RECONNECTION;
            case BackupCatalog m -> CATALOG;
            case CommandAnswer.Accepted m -> ACCEPTED;
            case CommandAnswer.Refused m -> REFUSED;
            case ClusterView m -> VIEW;
            case Undelivered m -> UNDELIVERED;
            default ->
                throw new IllegalArgumentException("%s is a local message and cannot be sent to another orchestrator"
                        .formatted(message.getClass().getName()));
        };
    }

    @Override
    public byte[] toBinary(Object message) {
        try {
            return json.writeValueAsBytes(
                    switch (message) {
                        case ClusterActor.Execute m ->
                            json.createObjectNode()
                                    .put("replyTo", refs.toSerializationFormat(m.replyTo()))
                                    .set("command", json.valueToTree(new Wrapped(m.request(), m.by(), m.notAfter())));
                        case ClusterActor.GetView m ->
                            json.createObjectNode().put("replyTo", refs.toSerializationFormat(m.replyTo()));
                        case ClusterActor.FindDrift m ->
                            json.createObjectNode()
                                    .put("replyTo", refs.toSerializationFormat(m.replyTo()))
                                    .set("drops", json.valueToTree(m.drops()));
                        case ClusterActor.ReadCatalog m ->
                            json.createObjectNode()
                                    .put("replyTo", refs.toSerializationFormat(m.replyTo()))
                                    .put("instance", m.instance().value())
                                    .put("archivesFirst", m.archivesFirst())
                                    .set("query", json.valueToTree(m.query().orElse(null)));
                        case ClusterActor.Reconnect m ->
                            json.createObjectNode()
                                    .put("replyTo", refs.toSerializationFormat(m.replyTo()))
                                    .put("instance", m.instance().value());
                        default -> message;
                    });
        } catch (IOException impossible) {
            throw new IllegalArgumentException("cannot serialize " + manifest(message), impossible);
        }
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
        try {
            return switch (manifest) {
                case EXECUTE -> {
                    var tree = json.readTree(bytes);
                    var wrapped = json.treeToValue(tree.get("command"), Wrapped.class);
                    yield new ClusterActor.Execute(wrapped.request(), wrapped.by(), replyTo(tree), wrapped.notAfter());
                }
                case GET_VIEW -> new ClusterActor.GetView(replyTo(json.readTree(bytes)));
                case FIND_DRIFT -> {
                    var tree = json.readTree(bytes);
                    var drops = tree.has("drops")
                            ? List.of(json.treeToValue(tree.get("drops"), CatalogObject[].class))
                            : List.<CatalogObject>of();
                    yield new ClusterActor.FindDrift(drops, replyTo(tree));
                }
                case READ_CATALOG -> {
                    var tree = json.readTree(bytes);
                    yield new ClusterActor.ReadCatalog(
                            InstanceId.parse(tree.path("instance").asText()),
                            tree.path("archivesFirst").asBoolean(),
                            replyTo(tree),
                            tree.hasNonNull("query")
                                    ? Optional.of(json.treeToValue(tree.path("query"), RestoreQuery.class))
                                    : Optional.empty());
                }
                case RECONNECT -> {
                    var tree = json.readTree(bytes);
                    yield new ClusterActor.Reconnect(
                            InstanceId.parse(tree.path("instance").asText()), replyTo(tree));
                }
                case RECONNECTION -> json.readValue(bytes, Reconnection.class);
                case CATALOG -> json.readValue(bytes, BackupCatalog.class);
                case DRIFT -> json.readValue(bytes, DriftReport.class);
                case ACCEPTED -> json.readValue(bytes, CommandAnswer.Accepted.class);
                case REFUSED -> json.readValue(bytes, CommandAnswer.Refused.class);
                case UNDELIVERED -> Undelivered.INSTANCE;
                case VIEW -> json.readValue(bytes, ClusterView.class);
                default -> throw new NotSerializableException("unknown message manifest " + manifest);
            };
        } catch (NotSerializableException unknown) {
            throw unknown;
        } catch (IOException mismatch) {
            throw new IllegalArgumentException("cannot deserialize " + manifest, mismatch);
        }
    }

    private <T> ActorRef<T> replyTo(JsonNode tree) {
        return refs.resolveActorRef(tree.get("replyTo").asText());
    }

    /** A command behind its sealed type, so that Jackson writes which one it is. */
    record Wrapped(CommandRequest request, Optional<Attribution> by, Optional<Instant> notAfter) {}
}
