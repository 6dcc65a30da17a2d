/** What an operator can ask of a cluster, and why it may be refused. Core decides. Start with ClusterCommand. */
@NullMarked
package io.matriarch.protocol.command;

import org.jspecify.annotations.NullMarked;
