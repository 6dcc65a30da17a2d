package io.matriarch.http.wire;

import java.time.Instant;

/**
 * The CA as its clients need it.
 *
 * @param pem the trusted root certificates
 * @param notAfter when the issuing CA expires
 */
public record CaBody(String pem, Instant notAfter) {}
