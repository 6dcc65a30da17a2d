/** The PostgreSQL settings that {@code pg_defaults} stands for. Start with {@code DefaultParameters}. */
@NullMarked
package io.matriarch.protocol.internal.defaults;

import org.jspecify.annotations.NullMarked;
