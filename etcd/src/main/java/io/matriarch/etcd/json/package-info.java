/** The JSON mapping of the protocol's records, for messages, files and etcd. Start with ProtocolJson. */
@NullMarked
package io.matriarch.etcd.json;

import org.jspecify.annotations.NullMarked;
