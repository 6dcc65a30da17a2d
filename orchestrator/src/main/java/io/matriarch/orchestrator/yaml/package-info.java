/**
 * Parses YAML as Ansible does, with line numbers, size limits, lookups and vault values. It knows no inventory key.
 * Start with YamlReader.
 */
@NullMarked
package io.matriarch.orchestrator.yaml;

import org.jspecify.annotations.NullMarked;
