/** Reads the journal without Akka: replay, verification and the audit log's hash chain. Start with EventLog. */
@NullMarked
package io.matriarch.persistence.audit;

import org.jspecify.annotations.NullMarked;
