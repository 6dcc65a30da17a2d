/** A real cluster on loopback addresses, with a client and injected faults. Start with Demo. */
@NullMarked
package io.matriarch.app.demo;

import org.jspecify.annotations.NullMarked;
