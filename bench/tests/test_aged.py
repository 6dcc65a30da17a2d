import json
import unittest

from aged.checks import complete_listing
from harness.commands import LabError

UNFINISHED = "repo1 on pg-test-3: it is still being listed; try again"
DAMAGED = "repo1 on pg-test-2: backup.info has a wrong checksum"


def answers(*problems):
    return iter(json.dumps({"problems": some}) for some in problems).__next__


class CompleteListingTest(unittest.TestCase):
    def test_waits_for_a_listing_that_goes_on(self):
        self.assertEqual(complete_listing(answers([UNFINISHED], []), 60), {"problems": []})

    def test_fails_on_any_other_problem_even_if_it_would_pass(self):
        with self.assertRaisesRegex(LabError, "wrong checksum"):
            complete_listing(answers([UNFINISHED, DAMAGED], []), 60)

    def test_fails_if_the_listing_has_not_ended_in_time(self):
        with self.assertRaisesRegex(LabError, "still being listed"):
            complete_listing(answers([UNFINISHED], []), 0)
