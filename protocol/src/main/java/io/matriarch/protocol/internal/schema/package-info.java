/**
 * What the HTTP API's document says of a record beyond its Java types. Only the generator of {@code openapi.json} reads these
 * annotations; they change no JSON and check no request. Start with {@link io.matriarch.protocol.internal.schema.Schema}.
 */
@NullMarked
package io.matriarch.protocol.internal.schema;

import org.jspecify.annotations.NullMarked;
