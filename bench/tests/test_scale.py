import unittest
from ipaddress import ip_address

from scale import fleet, report


def cluster(name: str, leader: int, epoch: int, *states: str) -> dict[str, object]:
    rows = [{"instance": f"{name}-{seq}", "state": state} for seq, state in enumerate(states, 1)]
    return {"name": name, "leader": f"{name}-{leader}", "epoch": epoch, "rows": rows}


class FleetTest(unittest.TestCase):
    def test_every_host_has_its_own_loopback_address(self) -> None:
        addresses = [address for each in [fleet.REAL, *fleet.stand_ins(1000)] for address in each.addresses]
        self.assertEqual(len(set(addresses)), 3003)
        self.assertTrue(all(ip_address(address).is_loopback for address in addresses))

    def test_the_range_of_lost_primaries_holds_no_other_host(self) -> None:
        clusters = fleet.stand_ins(1000)
        first, last = ip_address(clusters[0].addresses[0]), ip_address(clusters[299].addresses[0])
        inside = [address for each in clusters for address in each.addresses if first <= ip_address(address) <= last]
        self.assertEqual(inside, [each.addresses[0] for each in clusters[:300]])


class VerdictTest(unittest.TestCase):
    def test_another_primary_an_aborted_failover_and_a_missing_cluster_are_changes(self) -> None:
        expected = {name: (f"{name}-1", 1) for name in "abcd"}
        found = [cluster("a", 1, 1), cluster("b", 2, 2), cluster("c", 1, 2)]
        self.assertEqual(report.changed(expected, found), ["b", "c", "d"])

    def test_a_cluster_that_has_lost_its_leader_has_changed(self) -> None:
        self.assertEqual(report.changed({"a": ("a-1", 1)}, [{"name": "a", "epoch": 1}]), ["a"])

    def test_only_a_lost_instance_may_be_unreachable(self) -> None:
        failed_over = cluster("a", 2, 2, "unreachable", "running", "streaming")
        self.assertTrue(report.is_healthy(failed_over, {"a-1"}))
        self.assertFalse(report.is_healthy(failed_over))
        self.assertFalse(report.is_healthy(cluster("a", 1, 1, "running", "running", "streaming")))
        self.assertFalse(report.is_healthy(cluster("a", 1, 1, "running", "streaming", "streaming"), {"a-1"}))

    def test_events_before_the_fault_do_not_count(self) -> None:
        events = [{"type": "failover-started", "at": f"1970-01-01T00:00:{at}Z"} for at in ("05", "12.500000001")]
        self.assertEqual(report.seconds_until(events, "failover-started", 10), 2.5)
        self.assertIsNone(report.seconds_until(events, "failover-completed", 10))

    def test_the_table_has_a_column_for_each_run_and_its_verdict(self) -> None:
        runs = [report.Run(100, True, {"threads": 400, "list_s": 0.456}), report.Run(1000, False, {}, ["late"])]
        self.assertEqual(
            report.table(runs).splitlines(),
            [
                "|  | 100 clusters, `pg_rto` 30 | 1,000 clusters, `pg_rto` 30, hosts unreachable |",
                "| --- | --: | --: |",
                "| threads | 400 |  |",
                "| `matriarch list`, s | 0.46 |  |",
                "| verdict | passed | FAILED |",
            ],
        )
