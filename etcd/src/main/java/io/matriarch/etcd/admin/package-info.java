/**
 * etcd's members and users, the client certificates that prepare issues, and which etcd a cluster uses. Start with
 * EtcdChoice and EtcdAdmin.
 */
@NullMarked
package io.matriarch.etcd.admin;

import org.jspecify.annotations.NullMarked;
