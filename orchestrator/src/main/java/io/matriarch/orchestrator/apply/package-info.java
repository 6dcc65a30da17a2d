/**
 * The API's apply, adopt and release: they check an inventory against clusters, hosts, etcd and repositories, stage its
 * secrets and send one command to each cluster. Start with ApplyResource.
 */
@NullMarked
package io.matriarch.orchestrator.apply;

import org.jspecify.annotations.NullMarked;
