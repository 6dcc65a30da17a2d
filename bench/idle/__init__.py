"""Memory and CPU of the HA software on an idle cluster."""
