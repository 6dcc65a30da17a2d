package io.matriarch.http.wire;

import io.matriarch.protocol.internal.schema.Schema;

/** No body, or an empty object. */
@Schema("Nothing")
public record NoBody() {}
