/**
 * Changes a running cluster over to other endpoints or credentials, or moves its keys to another etcd. Start with
 * EtcdFollower.
 */
@NullMarked
package io.matriarch.etcd.move;

import org.jspecify.annotations.NullMarked;
