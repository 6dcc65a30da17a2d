/** What adoption and {@code doctor} both ask of servers without an agent. It knows no SSH. Start with {@code ServerSoftware}. */
@NullMarked
package io.matriarch.handover.internal;

import org.jspecify.annotations.NullMarked;
