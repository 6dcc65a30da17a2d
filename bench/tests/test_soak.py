import itertools
import random
import unittest

from harness.faults import FAULTS
from soak.stalls import STALLS, replaceable, schedule
from soak.verdict import LoadResult, ModeResult, Step, fault_violations, load_violations, passed, plan_faults, summary
from tests.outcomes import outcome

MIB = 1 << 20


class FaultVerdictTest(unittest.TestCase):
    def test_passes_at_the_bounds(self) -> None:
        self.assertEqual(fault_violations(outcome(), 0), [])
        self.assertEqual(fault_violations(outcome(longest_gap_s=30, lost=9, lost_bytes=MIB), MIB), [])

    def test_each_rule_fails_alone(self) -> None:
        for pg_rpo, changes, expected in (
            (MIB, {"lost": 9, "lost_bytes": MIB + 1}, "exceeds pg_rpo"),
            (MIB, {"lost": 9, "lost_bytes": 2 * MIB + 1, "remainder_bytes": MIB}, "exceeds pg_rpo"),
            (0, {"lost": 1, "lost_bytes": 9, "remainder_bytes": 9}, "writes lost: 1"),
            (0, {"lost": 1, "lost_bytes": 0}, "writes lost: 1"),
            (MIB, {"fault": "switchover", "lost": 1, "lost_bytes": 100}, "writes lost: 1"),
            (MIB, {"lost": 1, "lost_bytes": None}, "without a timeline switch"),
            (MIB, {"lost": None, "lost_bytes": None}, "unknown"),
            (MIB, {"longest_gap_s": 30.1}, "exceeds pg_rto"),
            (MIB, {"outage_s": None}, "no failover"),
            (MIB, {"streaming_s": None}, "all standbys streaming"),
            (MIB, {"needless_failovers": 1}, "does not justify"),
        ):
            with self.subTest(expected):
                (found,) = fault_violations(outcome(**changes), pg_rpo)
                self.assertIn(expected, found)

    def test_a_refused_failover_passes_only_in_async_mode_and_without_loss(self) -> None:
        refused = {"outage_s": None, "longest_gap_s": 60, "new": "1", "refused": True}
        self.assertEqual(fault_violations(outcome(**refused), MIB), [])
        self.assertEqual(len(fault_violations(outcome(**refused), 0)), 2)
        self.assertEqual(len(fault_violations(outcome(**refused, lost=1, lost_bytes=100), MIB)), 2)


class LoadVerdictTest(unittest.TestCase):
    def test_each_rule_fails_alone(self) -> None:
        for changes in (
            {"leader_changes": 1},
            {"exited": ["agent on host 1"]},
            {"pgbench_restarts": 1},
            {"lost": 1},
            {"steps": [Step("COPY", "", 1, "connection lost"), Step("COPY", "", 1)]},
        ):
            with self.subTest(changes):
                self.assertEqual(len(load_violations(LoadResult(finished=True, **changes))), 1)

    def test_a_command_may_be_refused_but_must_succeed_once(self) -> None:
        refused, done = (Step("backup", "", 1, error, may_be_refused=True) for error in ("busy", None))
        self.assertEqual(load_violations(LoadResult(finished=True, steps=[refused, done])), [])
        self.assertEqual(load_violations(LoadResult(finished=True, steps=[refused])), ["backup never succeeded"])


class ReplacementTest(unittest.TestCase):
    def test_only_a_long_stall_of_an_agent_lets_a_process_exit(self) -> None:
        for mode, kind in itertools.product(("async", "quorum"), STALLS):
            self.assertEqual(replaceable(kind, 5, mode), ())
            self.assertEqual(bool(replaceable(kind, 15, mode)), kind.role == "agent")

    def test_the_watchdog_of_an_async_primary_must_outlive_its_agent(self) -> None:
        primary, standby = (kind for kind in STALLS if kind.role == "agent")
        self.assertEqual(replaceable(primary, 15, "async"), ("agent",))
        self.assertEqual(replaceable(primary, 15, "quorum"), ("agent", "deadman"))
        self.assertEqual(replaceable(standby, 15, "async"), ("agent", "deadman"))


class ModeVerdictTest(unittest.TestCase):
    def test_only_a_complete_run_passes(self) -> None:
        finished = LoadResult(finished=True)
        self.assertTrue(passed(ModeResult("async", ["host"], load=finished, faults=[outcome()])))
        for result in (
            ModeResult("async", []),
            ModeResult("async", [], load=LoadResult()),
            ModeResult("async", ["host"], load=finished),
        ):
            self.assertFalse(passed(result))
            self.assertIn("async: INCOMPLETE", summary(result))

    def test_errors_and_changes_between_faults_fail(self) -> None:
        for changes in ({"error": "timed out"}, {"changes_between_faults": 1}):
            self.assertIn("FAILED", summary(ModeResult("quorum", [], load=LoadResult(finished=True), **changes)))

    def test_the_mode_sets_the_allowed_loss(self) -> None:
        lossy = {"load": LoadResult(finished=True), "faults": [outcome(lost=1, lost_bytes=100)]}
        self.assertEqual([passed(ModeResult(mode, ["host"], **lossy)) for mode in ("async", "quorum")], [True, False])


class PlanTest(unittest.TestCase):
    def test_twenty_faults_give_each_mode_every_kind(self) -> None:
        for plan in plan_faults(list(FAULTS), 2 * len(FAULTS), ["async", "quorum"], 1).values():
            self.assertCountEqual(plan, FAULTS)

    def test_an_odd_count_is_split_and_the_seed_fixes_the_order(self) -> None:
        first, again, other = (plan_faults(list(FAULTS), 25, ["async", "quorum"], seed) for seed in (1, 1, 2))
        self.assertEqual([len(plan) for plan in first.values()], [13, 12])
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)

    def test_every_stall_first_lasts_its_longest_and_none_longer(self) -> None:
        drawn = list(itertools.islice(schedule(random.Random(1)), 100))
        self.assertCountEqual(drawn[: len(STALLS)], [(stall, stall.longest_s) for stall in STALLS])
        self.assertTrue(all(1 <= seconds <= stall.longest_s for stall, seconds in drawn))
        self.assertEqual({stall.longest_s for stall in STALLS if stall.role == "agent" or stall.target == "etcd"}, {15})
