package io.matriarch.agent.state;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbySet;

/**
 * The note in the agent state file that the primary of {@code epoch} runs without a write deadline.
 *
 * @param standbys what its commits wait for, and empty for the only member. It may be outdated, so a heartbeat write compares it with
 *     PostgreSQL's setting, and it is never applied.
 */
public record Waiver(Epoch epoch, StandbySet standbys) {}
