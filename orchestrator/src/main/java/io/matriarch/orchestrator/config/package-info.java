/**
 * Reads and validates the orchestrator's configuration file. It starts nothing. Start with ConfigLoader, then
 * MatriarchConfig.
 */
@NullMarked
package io.matriarch.orchestrator.config;

import org.jspecify.annotations.NullMarked;
