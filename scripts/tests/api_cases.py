"""The API rules on japicmp's real report. ./dev api runs this, because it needs the JDK and Maven."""

import re
import tempfile
import unittest
from pathlib import Path

from checks import api, api_rules

# name: the released source, and today's
COMPATIBLE = {
    "Constant": ("public enum Constant { A }", "public enum Constant { A, B }"),
    "Subtype": (
        "public sealed interface Subtype { record A() implements Subtype {} }",
        "public sealed interface Subtype { record A() implements Subtype {} record B() implements Subtype {} }",
    ),
    "Default": ("public interface Default {}", "public interface Default { default void a() {} static void b() {} }"),
    "Kept": ("public record Kept() {}", "public record Kept(int a) { public Kept() { this(0); } }"),
    "Hidden": ("interface Hidden { record A() {} }", "interface Hidden { record A(int a) {} }"),
    "internal.Added": ("", "public class Added {}"),
    "internal.Removed": ("public class Removed {}", ""),
}
INCOMPATIBLE = {
    "Component": ("public record Component() {}", "public record Component(int a) {}"),
    "Nested": ("public interface Nested { record A() {} }", "public interface Nested { record A(int a) {} }"),
    "Abstract": ("public interface Abstract {}", "public interface Abstract { void a(); }"),
    "Removed": ("public class Removed {}", ""),
    "Closed": ("public class Closed {}", "class Closed {}"),
    "Method": ("public class Method { public void a() {} }", "public class Method { void a() {} }"),
    "Returned": ("public interface Returned { int a(); }", "public interface Returned { long a(); }"),
    "Fewer": ("public enum Fewer { A, B }", "public enum Fewer { A }"),
}
NEW = {"Added": ("", "public class Added {}"), "Opened": ("class Opened {}", "public class Opened {}")}


def jar(directory: Path, side: int) -> Path:
    for name, sources in (COMPATIBLE | INCOMPATIBLE | NEW).items():
        package, _, simple = f"p.{name}".rpartition(".")
        (directory / package).mkdir(parents=True, exist_ok=True)
        (directory / package / f"{simple}.java").write_text(f"package {package}; {sources[side]}")
    api.compile_jar(directory, directory / "classes.jar")
    return directory / "classes.jar"


class ApiRulesTest(unittest.TestCase):
    def test_reports_incompatible_and_new_classes_and_no_others(self) -> None:
        with tempfile.TemporaryDirectory() as work:
            new = jar(Path(work, "new"), 1)
            report = api.compare(jar(Path(work, "old"), 0), new, new)
        changes = list(api_rules.incompatible_changes(report))
        self.assertEqual({re.split(r"\W", change)[1] for change in changes}, set(INCOMPATIBLE), changes)
        self.assertEqual(api_rules.new_classes(report), ["p.Added", "p.Opened"])

    def test_a_missing_release_is_an_error(self) -> None:
        with self.assertRaisesRegex(SystemExit, "git fetch --unshallow"):
            api.released("0" * 40)
