/**
 * What doctor and prepare share: the declared hosts, logins to them, the facts found there, and the steps that can
 * change them. Start with Topology.
 */
@NullMarked
package io.matriarch.orchestrator.survey;

import org.jspecify.annotations.NullMarked;
