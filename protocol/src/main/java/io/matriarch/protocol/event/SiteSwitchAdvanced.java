package io.matriarch.protocol.event;

import io.matriarch.protocol.internal.site.SiteSwitch;
import java.time.Instant;

/**
 * A change of direction between two sites has begun, or has entered another phase.
 *
 * @param summary a description of the phase
 */
public record SiteSwitchAdvanced(SiteSwitch step, String summary, Instant at) implements ClusterEvent {}
