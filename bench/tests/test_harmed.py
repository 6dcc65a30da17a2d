import unittest

from harmed.measure import Harm, table


class TableTest(unittest.TestCase):
    def test_counts_rounds_and_shows_the_worst_pause(self) -> None:
        results = [
            Harm("etcd", "A", True, False, True, True, 0.1),
            Harm("etcd", "B", False, False, False, False, None),
            Harm("etcd", "A", True, False, True, False, 7.0),
        ]
        self.assertEqual(
            table(results).splitlines()[2:],
            [
                "| etcd stalls for 15 s | A | 2 of 2 | 0 of 2 | 2 of 2 | 1 of 2 | 7.0 s |",
                "| etcd stalls for 15 s | B | 0 of 1 | 0 of 1 | 0 of 1 | 0 of 1 | writes did not resume |",
            ],
        )
