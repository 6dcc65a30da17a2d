import unittest

from idle.usage import Sample, table


class TableTest(unittest.TestCase):
    def test_gives_medians_and_ratios_to_the_peer(self) -> None:
        results = {
            "ours": {"primary": [Sample(100, 1), Sample(120, 2), Sample(900, 50)]},
            "peer": {"primary": [Sample(40, 0.5)]},
        }
        self.assertIn("| ours | primary | 120 | 3.0 | 2.00 | 4.0 |", table(results, "peer"))

    def test_gives_no_ratio_without_the_peer(self) -> None:
        self.assertIn("| 100 | - | 1.00 | - |", table({"ours": {"primary": [Sample(100, 1)]}}, "peer"))
