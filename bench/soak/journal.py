"""Counts the events in the cluster's journal."""

import json
from collections import Counter

from harness.hosts import Hosts


def count_events(hosts: Hosts) -> Counter[str]:
    """By type, since the cluster was registered."""
    lines = hosts.cluster("cli", "events", "pg-test", "--output=json").stdout.splitlines()
    return Counter(json.loads(line)["type"] for line in lines if line.startswith("{"))
