import tempfile
import unittest
from pathlib import Path

from checks.results import FAILED, LEFT_OUT, NOT_RUN, PASSED, Result, count_tests, of_modules, summary

LOG = """
[INFO] protocol ........................................... SUCCESS [  0,617 s]
[INFO] agent .............................................. FAILURE [02:05 min]
[INFO] app ................................................ SKIPPED
"""


def counted(verdict: str, cases: str) -> Result:
    result = Result("unit", verdict)
    with tempfile.TemporaryDirectory() as reports:
        Path(reports, "TEST-a.xml").write_text(f"<testsuite>{cases}</testsuite>")
        count_tests(result, Path(reports))
    return result


class ResultsTest(unittest.TestCase):
    def test_a_module_passes_only_if_maven_says_so(self) -> None:
        results = of_modules("unit", ["protocol", "agent", "app", "core"], LOG)
        self.assertEqual(
            [(each.verdict, each.seconds) for each in results],
            [(PASSED, 0.617), (FAILED, 125), (NOT_RUN, 0), (NOT_RUN, 0)],
        )

    def test_a_failed_test_is_named_even_if_maven_ignored_it(self) -> None:
        failed = '<testcase classname="p.A" name="b"><error message="why"/></testcase>'
        result = counted(PASSED, f"<testcase/><testcase><skipped/></testcase>{failed}")
        self.assertEqual(result, Result("unit", FAILED, tests=3, failed=1, skipped=1, problems=["A#b: why"]))

    def test_a_crash_fails_although_all_reported_tests_passed(self) -> None:
        self.assertEqual(counted(FAILED, "<testcase/>").verdict, FAILED)

    def test_a_truncated_report_fails(self) -> None:
        self.assertEqual(counted(PASSED, "<testc").verdict, FAILED)

    def test_only_a_step_that_was_left_out_on_request_may_be_missing(self) -> None:
        self.assertIn("passed in 1:01", summary([Result("pg18", LEFT_OUT)], 61, Path()))
        self.assertIn("FAILED in 1:01", summary([Result("pg18", NOT_RUN)], 61, Path()))
