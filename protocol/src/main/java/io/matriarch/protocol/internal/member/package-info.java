/** What members keep of a Patroni installation: their names, and their access to its etcd. Open {@link MemberNames}. */
@NullMarked
package io.matriarch.protocol.internal.member;

import org.jspecify.annotations.NullMarked;
