package io.matriarch.persistence.secret;

import io.matriarch.protocol.postgres.Secret;
import java.util.function.Supplier;

/** Secrets that belong to no cluster, such as the key of the built-in CA. Calls block; not for actors. */
public interface InstallationSecrets {

    /** Of several orchestrators that create it at once, all get the same value. */
    Secret getOrCreate(String name, Supplier<Secret> create);
}
