package io.matriarch.orchestrator.yaml;

import io.matriarch.protocol.postgres.Secret;
import java.util.Map;

/** Resolves an inventory's {@link SecretReference}s. It is called only for supported keys. */
@FunctionalInterface
public interface SecretSource {

    Secret resolve(SecretReference reference) throws Unavailable;

    /** What a client has resolved, by {@link SecretReference#text}. A server never reads its own environment or files. */
    static SecretSource of(Map<String, Secret> resolved) {
        return reference -> {
            var secret = resolved.get(reference.text());
            if (secret == null) {
                throw new Unavailable(
                        "the server resolves no lookup and no !vault value; use `matriarch apply`, or send the value in `secrets`");
            }
            return secret;
        };
    }

    /** Why there is no value. The message holds no secret. */
    final class Unavailable extends Exception {

        public Unavailable(String why) {
            super(why);
        }
    }
}
