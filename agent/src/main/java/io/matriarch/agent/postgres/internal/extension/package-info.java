/** Finds and installs the packages of extensions. Open {@link ExtensionPackages} first. */
@NullMarked
package io.matriarch.agent.postgres.internal.extension;

import org.jspecify.annotations.NullMarked;
