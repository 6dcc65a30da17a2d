/**
 * An inventory's groups, hosts and inherited variables, the table of its keys, and typed reading that collects errors
 * and notices. It does no I/O. Start with InventoryKeys, then HostVariables and TypedReader.
 */
@NullMarked
package io.matriarch.orchestrator.variable;

import org.jspecify.annotations.NullMarked;
