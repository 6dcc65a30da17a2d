/**
 * Runs logical links: the import of a database, and the fallback that follows an upgraded primary. Both use {@link
 * io.matriarch.agent.logical.Link}. It decides nothing; {@link io.matriarch.agent.logical.LinkWorker} takes the orders.
 */
@NullMarked
package io.matriarch.agent.logical;

import org.jspecify.annotations.NullMarked;
