/** Installs the Debian packages of declared extensions. Start with ExtensionInstaller. */
@NullMarked
package io.matriarch.agent.extension;

import org.jspecify.annotations.NullMarked;
