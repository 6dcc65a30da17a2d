"""What one orchestrator needs for a fleet of clusters."""
