/** The way of reports from a link to the cluster. Open {@link LinkInbox}. */
@NullMarked
package io.matriarch.node.internal;

import org.jspecify.annotations.NullMarked;
