/**
 * The steps of a major upgrade on one member: check, dry run, pg_upgrade, linking standbys and rollback. Start with
 * LocalUpgrade.
 */
@NullMarked
package io.matriarch.agent.upgrade;

import org.jspecify.annotations.NullMarked;
