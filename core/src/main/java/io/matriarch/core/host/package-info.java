/**
 * The drain, maintenance and replacement of hosts, within one cluster and in waves across all. It runs no command on a
 * host. Start with HostDecider.
 */
@NullMarked
package io.matriarch.core.host;

import org.jspecify.annotations.NullMarked;
