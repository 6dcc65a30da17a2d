/** The state of a move to another etcd. The JSON is a stored format. */
@NullMarked
package io.matriarch.protocol.internal.etcd;

import org.jspecify.annotations.NullMarked;
