import itertools
import random
import unittest
from unittest import mock

from harness.faults import FAULTS
from soak.stalls import STALLS, schedule
from soak.verdict import LoadResult, ModeResult, Step, fault_violations, load_violations, passed, plan_faults, summary
from soak.watch import ProcessWatch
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
    def violations(self, exiting: set[str], has_deadline: bool) -> list[str]:
        running = {role: mock.Mock() for role in ("postmaster", "agent", "deadman", "orchestrator")}
        watch = ProcessWatch(mock.Mock(hosts=["1"]))
        with (
            mock.patch("harness.processes.find", lambda _, role: [running[role]]),
            mock.patch("soak.watch.say"),
            watch.replacement_expected("1", has_deadline),
        ):
            for role in exiting:
                running[role].alive.return_value = False
                running[role] = mock.Mock()
            watch.check()
        return [each.split()[0] for each in watch.exited]

    def test_a_watchdog_without_a_deadline_may_exit_with_its_agent(self) -> None:
        self.assertEqual(self.violations({"agent", "deadman"}, has_deadline=False), [])
        self.assertEqual(self.violations({"agent"}, has_deadline=True), [])

    def test_any_other_exit_is_a_violation(self) -> None:
        self.assertEqual(self.violations({"agent", "deadman"}, has_deadline=True), ["deadman"])
        self.assertEqual(self.violations({"deadman"}, has_deadline=False), ["deadman"])
        self.assertEqual(self.violations({"agent", "postmaster"}, has_deadline=False), ["postmaster"])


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
