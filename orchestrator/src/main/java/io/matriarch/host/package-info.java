/**
 * Checks an installation ({@code Doctor}) and sets hosts up ({@code Prepare}). Open those two first. The part for etcd is in {@code internal.etcd}.
 *
 * <p>Scripts, SSH and HTTP only collect facts and run steps. The classes named {@code *Checks} and {@code *Planner} turn facts into findings
 * and steps, and do no I/O. No actor is involved.
 */
@NullMarked
package io.matriarch.host;

import org.jspecify.annotations.NullMarked;
