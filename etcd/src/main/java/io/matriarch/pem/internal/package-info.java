/** Reads private keys in PEM for agent and orchestrator alike, so that both accept the same files. No I/O. Open {@code PrivateKeys} first. */
@NullMarked
package io.matriarch.pem.internal;

import org.jspecify.annotations.NullMarked;
