package io.matriarch.http.wire;

import io.matriarch.protocol.internal.schema.Schema;
import java.time.Instant;

/**
 * The CA as its clients need it.
 *
 * @param pem the trusted root certificates in PEM
 * @param notAfter when the issuing CA expires
 */
@Schema("Ca")
public record CaBody(String pem, Instant notAfter) {}
