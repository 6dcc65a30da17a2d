package io.matriarch.protocol.activity;

import io.matriarch.protocol.value.Schema;

/**
 * A session that blocks or waits. Each follows the one that blocks it, after that one's earlier branches.
 *
 * @param pid its process ID; 0 is a prepared transaction
 * @param depth 0 for a cause: it waits for no lock, or is part of a deadlock
 * @param behind how many sessions wait behind it, at any depth
 */
@Schema("LockNode")
public record LockNode(int pid, int depth, int behind) {}
