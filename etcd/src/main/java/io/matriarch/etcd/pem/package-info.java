/** Reads certificates and private keys in PEM with the JDK alone. Start with PrivateKeys. */
@NullMarked
package io.matriarch.etcd.pem;

import org.jspecify.annotations.NullMarked;
