package io.matriarch.orchestrator.request;

import io.matriarch.protocol.value.Schema;

/** No body, or an empty object. */
@Schema("Nothing")
public record NoBody() {}
