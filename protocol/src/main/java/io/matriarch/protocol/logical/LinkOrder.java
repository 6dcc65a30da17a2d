package io.matriarch.protocol.logical;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.postgres.Secret;
import java.util.Locale;
import java.util.Optional;

/** What an agent is to do with one link. It runs the step once, and watches the link for as long as the order is repeated. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = LinkOrder.OfImport.class, name = "import"),
    @JsonSubTypes.Type(value = LinkOrder.OfFallback.class, name = "fallback")
})
public sealed interface LinkOrder {

    /** The operation that started the import or the upgrade. */
    OperationId link();

    LinkStep step();

    /** Differs from that of the link's earlier steps, and comes back with the result. */
    String request();

    /** @param password added by the connection to the agent, because no actor holds one */
    record OfImport(Import imported, Optional<Secret> password) implements LinkOrder {
        @Override
        public OperationId link() {
            return imported.id();
        }

        @Override
        public LinkStep step() {
            return imported.step();
        }

        @Override
        public String request() {
            return Long.toString(imported.serial());
        }
    }

    /** @param version the major version of the fallback */
    record OfFallback(OperationId link, LinkStep step, String request, int version, InstanceId primary)
            implements LinkOrder {}

    /** The name of a link's role and publication, and the start of its slots' names. */
    static String nameOf(OperationId link) {
        var id = link.value().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
        return "matriarch_link_" + id.substring(Math.max(0, id.length() - 24));
    }
}
