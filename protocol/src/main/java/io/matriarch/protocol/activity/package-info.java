/** What runs and waits on a server, and the order that ends one session. Start with ServerActivity. */
@NullMarked
package io.matriarch.protocol.activity;

import org.jspecify.annotations.NullMarked;
