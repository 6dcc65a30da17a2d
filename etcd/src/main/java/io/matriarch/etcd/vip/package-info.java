/**
 * The key that says which host has a cluster's virtual IP. The agent configures the address itself. Start with
 * EtcdAddressKey.
 */
@NullMarked
package io.matriarch.etcd.vip;

import org.jspecify.annotations.NullMarked;
