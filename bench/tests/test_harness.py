import unittest
from types import SimpleNamespace

from harness.faults import FAULTS
from harness.loss import lost_bytes, remainder_bytes, switch_point
from harness.processes import has_role
from harness.topology import Sample, Topology
from harness.trial import Trials


def healthy() -> Topology:
    topology = Topology(["1", "2", "3"])
    topology.record("1", Sample(1, timeline=1, standbys=2))
    topology.record("2", Sample(1, None, receiving=True))
    topology.record("3", Sample(1, None, receiving=True))
    return topology


class TopologyTest(unittest.TestCase):
    def test_the_first_primary_is_no_change_of_leader(self) -> None:
        self.assertEqual((healthy().primary, healthy().leader_changes, healthy().whole(1)), ("1", 0, True))

    def test_an_unfenced_old_primary_does_not_count_again(self) -> None:
        topology = healthy()
        for at in (2, 3):
            topology.record("2", Sample(at, timeline=2, standbys=2))
            topology.record("1", Sample(at, timeline=1))
        self.assertEqual((topology.primary, topology.leader_changes, topology.whole(1)), ("2", 1, False))

    def test_has_no_primary_between_the_loss_of_one_and_the_sample_of_the_next(self) -> None:
        topology = healthy()
        topology.record("2", Sample(3, None))
        self.assertFalse(topology.has_primary(since=2))
        topology.record("2", Sample(4, timeline=2))
        self.assertEqual((topology.has_primary(since=2), topology.leader_changes), (True, 1))

    def test_a_new_timeline_on_the_same_host_is_no_change_of_leader(self) -> None:
        topology = healthy()
        topology.record("1", Sample(2, timeline=2))
        self.assertEqual((topology.timeline, topology.leader_changes), (2, 0))

    def test_follows_a_primary_that_reuses_a_timeline_number(self) -> None:
        topology = healthy()
        topology.record("1", Sample(2, None))
        topology.record("3", Sample(3, timeline=1))
        self.assertEqual((topology.primary, topology.leader_changes), ("3", 1))

    def test_is_not_whole_by_old_samples_or_with_a_standby_that_does_not_stream(self) -> None:
        self.assertFalse(healthy().whole(since=2))
        for sample in (Sample(2, None, receiving=False), Sample(2, timeline=1, receiving=True)):
            topology = healthy()
            topology.record("3", sample)
            self.assertFalse(topology.whole(1))

    def test_remembers_when_it_became_whole(self) -> None:
        topology = healthy()
        topology.disconnected("3")
        self.assertFalse(topology.whole(1))
        topology.record("3", Sample(7, None, receiving=True))
        topology.record("3", Sample(8, None, receiving=True))
        self.assertEqual(topology.whole_at, 7)


class LossTest(unittest.TestCase):
    def test_reads_the_switch_point_from_a_history_file(self) -> None:
        history = ["1\t0/3000060\tno recovery target specified", "", "2\t1/A0\tno recovery target specified"]
        self.assertEqual([switch_point(history, each) for each in (1, 2, 3)], [0x3000060, 0x1000000A0, None])

    def test_counts_from_the_switch_to_the_last_lost_write(self) -> None:
        self.assertEqual(lost_bytes([1500, 4000, 2000], 1000), 3000)

    def test_the_remainder_is_the_last_half_second_of_lost_writes(self) -> None:
        self.assertEqual(remainder_bytes([(1.0, 1500), (1.4, 2000), (1.6, 2500), (2.0, 4000)], 1000), 2000)
        self.assertEqual(remainder_bytes([(1.0, 1500)], 1000), 500)
        self.assertEqual(remainder_bytes([], None), 0)

    def test_a_write_lost_before_the_switch_extends_the_loss(self) -> None:
        self.assertEqual(lost_bytes([200, 1500], 1000), 1300)

    def test_loss_without_a_switch_has_no_size(self) -> None:
        self.assertEqual((lost_bytes([], None), lost_bytes([5], None)), (0, None))


class TrialsTest(unittest.TestCase):
    def needless_after_interruption(self, fault: str, changes: int) -> int:
        monitor = SimpleNamespace(leader_changes=0)
        trials = Trials(None, monitor, 1, 1, lambda: True)
        with self.assertRaises(KeyboardInterrupt), trials.accounting_for(FAULTS[fault]):
            monitor.leader_changes += changes
            raise KeyboardInterrupt
        return trials.needless_failovers()

    def test_an_interrupted_fault_on_the_primary_accounts_for_one_failover(self) -> None:
        self.assertEqual(self.needless_after_interruption("cut", 1), 0)
        self.assertEqual(self.needless_after_interruption("cut", 2), 1)

    def test_a_fault_on_a_standby_accounts_for_none(self) -> None:
        self.assertEqual(self.needless_after_interruption("standby-host", 1), 1)


class RoleTest(unittest.TestCase):
    def test_tells_the_processes_of_a_host_apart(self) -> None:
        for command_line, roles in {
            "/pg/bin/postgres -D /data ": ["postmaster", "postgres"],
            "/pg/bin/postgres --single -D /data template1 ": ["postgres"],
            "/pg/bin/postgres -D /data -C port ": ["postgres"],
            "postgres: pg-test-1: checkpointer ": ["postgres"],
            "sshd: postgres [priv] ": [],
            "/jdk/bin/java -jar /n/agent/m.jar agent --config /n/agent/config.json ": ["agent"],
            "/jdk/bin/java -cp /n/agent/m.jar io.matriarch.agent.deadman.DeadmanMain /n/agent/d.sock ": ["deadman"],
            "/n/agent/watchdog io.matriarch.agent.deadman.DeadmanMain /n/agent/d.sock ": ["deadman"],
            "/jdk/bin/java -jar m.jar server --config m.conf ": ["orchestrator"],
            "/jdk/bin/java -jar m.jar backup pg-test ": [],
        }.items():
            known = ("postmaster", "postgres", "agent", "deadman", "orchestrator")
            self.assertEqual([role for role in known if has_role(command_line, role)], roles, command_line)
