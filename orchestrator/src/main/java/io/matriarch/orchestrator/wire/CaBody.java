package io.matriarch.orchestrator.wire;

import io.matriarch.protocol.value.Schema;
import java.time.Instant;

/**
 * The CA as its clients need it.
 *
 * @param pem the trusted root certificates in PEM
 * @param notAfter when the issuing CA expires
 */
@Schema("Ca")
public record CaBody(String pem, Instant notAfter) {}
