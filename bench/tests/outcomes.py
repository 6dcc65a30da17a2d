"""An outcome that passes every rule, for tests to vary."""

from dataclasses import replace

from harness.outcome import Outcome

CLEAN = Outcome(
    fault="host",
    old="1",
    new="2",
    lag_bytes=0,
    outage_s=1.0,
    longest_gap_s=1.0,
    two_writable_s=0.0,
    repaired_s=2.0,
    streaming_s=8.0,
    acknowledged=500,
    lost=0,
    lost_bytes=0,
    needless_failovers=0,
)


def outcome(**changes: object) -> Outcome:
    return replace(CLEAN, **changes)
