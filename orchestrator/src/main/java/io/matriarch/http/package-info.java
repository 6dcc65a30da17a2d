/**
 * The HTTP API: resources under {@code /v1/clusters}, problems as RFC 9457, events as a stream, an OpenAPI document.
 *
 * <p>The document is generated from each route's {@code Contract} and the records that it names. A feature's routes are below {@code internal}.
 *
 * <p>Speaks to clusters through {@link io.matriarch.cluster.ClusterGateway} only. Open {@code HttpApi} first.
 */
@NullMarked
package io.matriarch.http;

import org.jspecify.annotations.NullMarked;
