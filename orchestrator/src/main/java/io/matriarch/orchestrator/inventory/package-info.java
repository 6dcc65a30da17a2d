/**
 * Parses a whole inventory into clusters, and compares them with the existing ones to make the plan of an apply. It
 * sends no command. Start with InventoryParser, then ApplyPlan.
 */
@NullMarked
package io.matriarch.orchestrator.inventory;

import org.jspecify.annotations.NullMarked;
