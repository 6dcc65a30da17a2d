/**
 * Services: ports that lead to those members of a cluster that can serve, whoever leads now.
 *
 * <p>Pure: knows what was declared and who leads, asks nobody. Open {@code ServiceMembers} first.
 */
@NullMarked
package io.matriarch.service;

import org.jspecify.annotations.NullMarked;
