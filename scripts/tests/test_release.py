import tempfile
import unittest
from pathlib import Path

from checks import release, verdicts
from checks.results import FAILED, NOT_RUN, PASSED


def verdict(sources: str, result: str) -> verdicts.Verdict:
    return verdicts.Verdict("soak", sources, result, 61, "./dev soak")


class VerdictsTest(unittest.TestCase):
    def test_a_run_resumes_with_what_has_no_verdict_on_these_sources(self) -> None:
        for kept, due, due_if_failed in (
            ([], True, True),
            ([verdict("old", PASSED)], True, False),
            ([verdict("new", PASSED)], False, False),
            ([verdict("new", FAILED)], False, True),
            ([verdict("new", release.SKIPPED)], False, True),
        ):
            with self.subTest(kept):
                standing = verdicts.standing("soak", "new", kept)
                self.assertEqual(verdicts.is_due(standing, "new", False), due)
                self.assertEqual(verdicts.is_due(standing, "new", True), due_if_failed)

    def test_only_a_pass_on_these_sources_without_a_failure_qualifies(self) -> None:
        for kept, result, qualifies in (
            ([], NOT_RUN, False),
            ([verdict("old", PASSED)], PASSED, False),
            ([verdict("old", FAILED), verdict("new", PASSED)], PASSED, True),
            ([verdict("new", FAILED), verdict("new", PASSED)], verdicts.UNSTEADY, False),
        ):
            with self.subTest(kept):
                standing = verdicts.standing("soak", "new", kept)
                self.assertEqual(standing.result, result)
                self.assertEqual("NOT QUALIFIED" not in verdicts.render([standing], "new"), qualifies)

    def test_a_line_that_a_crash_has_cut_is_passed_over(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            file = Path(directory, "verdicts.jsonl")
            file.write_text('{"step": "so')
            verdicts.append(file, verdict("new", PASSED))
            self.assertEqual(verdicts.load(file), [verdict("new", PASSED)])

    def test_seeds_that_have_failed_run_again_before_fresh_ones(self) -> None:
        step = release.Step("seeds:swarm", ["simulate", "3..4"])
        again = release.with_failed_seeds(step, verdicts.Verdict(step.name, "old", "FAILED", 1, "simulate 1..2"))
        self.assertEqual([each.words for each in again], [["simulate", "1..2"], ["simulate", "3..4"]])
        self.assertEqual(release.with_failed_seeds(step, verdicts.Verdict(step.name, "old", "passed", 1, "")), [step])

    def test_a_skipped_or_missing_test_has_not_passed(self) -> None:
        for cases, result in (
            ("<testcase/>", PASSED),
            ("<testcase/><testcase><skipped/></testcase>", release.SKIPPED),
            ("", release.SKIPPED),
            ("<testcase><failure/></testcase>", FAILED),
        ):
            with self.subTest(cases), tempfile.TemporaryDirectory() as directory:
                Path(directory, "TEST-a.xml").write_text(f"<testsuite>{cases}</testsuite>")
                self.assertEqual(release.judge(0, [Path(directory)]), result)
