/** Names and numbers with a type of their own, each of which validates itself. Start with InstanceId and Epoch. */
@NullMarked
package io.matriarch.protocol.id;

import org.jspecify.annotations.NullMarked;
