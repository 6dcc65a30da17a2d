/**
 * Tries backup repositories from the database hosts before {@code apply} decides anything. It knows no SSH and no HTTP. Start with
 * {@link io.matriarch.repository.internal.RepositoryCheck}.
 */
@NullMarked
package io.matriarch.repository.internal;

import org.jspecify.annotations.NullMarked;
