/** Bodies that the server and the command line share. Their JSON is the contract, not these classes. */
@NullMarked
package io.matriarch.http.wire.internal;

import org.jspecify.annotations.NullMarked;
