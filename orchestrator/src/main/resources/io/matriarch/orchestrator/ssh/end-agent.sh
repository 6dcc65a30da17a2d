# Kills the agent and nothing else.
kill_agents || { echo "the agent cannot be killed" >&2; exit 1; }
rm -f "$agent/agent.sock" "$agent/socket-path" "$agent/agent.pid"
echo "agent gone"
