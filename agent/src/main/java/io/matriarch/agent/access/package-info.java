/**
 * Renders pg_hba.conf, makes PgBouncer and HAProxy follow its rules, and names the logins for which they cannot. Start
 * with AccessRules, then PoolerHba.
 */
@NullMarked
package io.matriarch.agent.access;

import org.jspecify.annotations.NullMarked;
