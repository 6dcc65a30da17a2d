/** Tests of the tarball, the .deb and the .rpm on hosts without Java. */
@NullMarked
package io.matriarch.packaging;

import org.jspecify.annotations.NullMarked;
