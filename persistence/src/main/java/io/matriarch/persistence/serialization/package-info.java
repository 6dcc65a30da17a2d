/** Events and snapshots as stored bytes. Golden files pin the format. Start with JournalCodec. */
@NullMarked
package io.matriarch.persistence.serialization;

import org.jspecify.annotations.NullMarked;
