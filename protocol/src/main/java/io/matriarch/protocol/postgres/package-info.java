/**
 * What an inventory declares inside PostgreSQL: roles, databases, privileges, access rules and tuning. It does not know
 * the cluster's settings as a whole. Start with RoleSpec and DatabaseSpec.
 */
@NullMarked
package io.matriarch.protocol.postgres;

import org.jspecify.annotations.NullMarked;
