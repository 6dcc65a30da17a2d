/**
 * Turns a host's variables into ClusterSettings, with one reader for each group of keys: roles, databases, access
 * rules, sidecars, backups and tags. It sees one cluster at a time, and does no I/O. Start with SettingsReader.
 */
@NullMarked
package io.matriarch.orchestrator.settings;

import org.jspecify.annotations.NullMarked;
