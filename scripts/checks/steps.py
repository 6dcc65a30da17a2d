"""The steps of ./dev test. Each writes its own log, and all of them use one build."""

import shutil
import subprocess
import time
from collections.abc import Sequence
from pathlib import Path
from xml.etree import ElementTree

from checks.results import FAILED, NOT_RUN, PASSED, Result, count_tests, of_modules

LOGS = Path("target/test-logs")
MAVEN = ("mvn", "-B", "--no-transfer-progress")
# These goals find the jars up to date. They make them known to the other modules without a second build.
BUILT_JARS = ("jar:jar", "jar:test-jar@tests")
TEST_GOALS = {"surefire": ("surefire:test",), "failsafe": ("failsafe:integration-test", "failsafe:verify")}
SMOKE_TESTS = ("DemoIT#survivesItsPostmaster*", "BackrestIT#dataOfAnotherTime*")
HUNG_AFTER = "2h"
UNCHECKED = ("-DskipTests", "-Dgates.skip", "-Dspotless.check.skip")
# Steps that wait for no server use the time that the tests leave.
IDLE = ("nice", "-n", "19")


def log_file(step: str) -> Path:
    return LOGS / f"{step}.log"


def log_of(step: str) -> str:
    return log_file(step).read_text(errors="replace")


def command(step: str, *words: str) -> Result:
    began = time.monotonic()
    with log_file(step).open("w") as log:
        limited = ["timeout", "--foreground", "--verbose", "--kill-after=1m", HUNG_AFTER, *words]
        code = subprocess.call(limited, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
    result = Result(step, PASSED if code == 0 else FAILED, time.monotonic() - began)
    if code != 0:
        result.problems.append(f"exit code {code}; see {log_file(step)}")
    return result


class Steps:
    def __init__(self, properties: Sequence[str], has_smoke: bool, has_fixed_seeds: bool) -> None:
        self.has_smoke, self.has_fixed_seeds = has_smoke, has_fixed_seeds
        self.maven = (*MAVEN, *(f"-D{each}" for each in properties))
        self.modules = [each.text or "" for each in ElementTree.parse("pom.xml").iterfind("{*}modules/{*}module")]
        self.built = self.modules

    def build(self) -> list[Result]:
        self.built = []
        result = command("build", *self.maven, "--fail-at-end", "package", *UNCHECKED)
        modules = of_modules("build", self.modules, log_of("build"))
        self.built = [each.module for each in modules if each.verdict == PASSED]
        if result.acceptable:  # so that ./dev system does not build again
            subprocess.call(["touch", "-r", "app/target/matriarch.jar", "app/target/tests-built"])
        return [result, *modules]

    def gates(self) -> list[Result]:
        """Compiles a second time, into a directory of its own, so that the tests need not wait for Error Prone."""
        options = ("--fail-at-end", "-Dmatriarch.build=target/gates", "-Dspotless.check.skip")
        result = command("gates", *IDLE, *self.maven, *options, "test-compile")
        return [result, *of_modules("gates", self.modules, log_of("gates"))]

    def format(self) -> list[Result]:
        result = command("format", *IDLE, *self.maven, "--fail-never", "spotless:check")
        modules = of_modules("format", self.modules, log_of("format"))
        if not all(each.acceptable for each in modules):
            result.verdict = FAILED
        return [result, *modules]

    def unit(self) -> list[Result]:
        return self.tests("unit", "surefire", "-DforkCount=2", *([] if self.has_fixed_seeds else ["-Dleases.seeds=10"]))

    def smoke(self) -> list[Result]:
        return self.tests("smoke", "failsafe", f"-Dit.test={','.join(SMOKE_TESTS)}")

    def integration(self) -> list[Result]:
        if not self.has_smoke:
            return self.tests("integration", "failsafe")
        excluded = LOGS.absolute() / "smoke-tests.txt"
        excluded.write_text("".join(f"{test}\n" for test in SMOKE_TESTS))
        return self.tests("integration", "failsafe", f"-Dfailsafe.excludesFile={excluded}")

    def regressions(self) -> list[Result]:
        return self.with_product("regressions", *IDLE, "./matriarch", "simulate", "--corpus")

    def sim(self) -> list[Result]:
        return self.with_product("sim", *IDLE, "./dev", "sim")

    def with_product(self, step: str, *words: str) -> list[Result]:
        return [command(step, *words) if "app" in self.built else Result(step, NOT_RUN)]

    def pg18(self) -> list[Result]:
        find = ". scripts/prerequisites.sh; . scripts/postgresql-versions.sh; postgresql_programs 18"
        found = command("pg18", "bash", "-c", find)
        if not found.acceptable:
            return [found]
        programs = log_of("pg18").splitlines()[-1]
        selected = "-Dit.test=VersionsIT,UserSlotsIT,DependenciesIT#aPromotedStandby*"
        return self.tests("pg18", "failsafe", selected, f"-Dpostgres.bin={programs}")

    def tests(self, step: str, plugin: str, *options: str) -> list[Result]:
        """Tests every module that was built, whatever fails in the others."""
        if not self.built:
            return [Result(step, NOT_RUN)]
        reports = {module: Path(module, "target", f"{plugin}-reports") for module in self.modules}
        for stale in filter(Path.exists, reports.values()):
            shutil.rmtree(stale)
        maven = command(
            step,
            *(*self.maven, "--fail-never", "--projects", ",".join(self.built), *BUILT_JARS, *TEST_GOALS[plugin]),
            *("-Dmaven.test.redirectTestOutputToFile", f"-D{plugin}.failIfNoSpecifiedTests=false", *options),
        )
        results = of_modules(step, self.modules, log_of(step))
        for result in results:
            count_tests(result, reports[result.module])
            if reports[result.module].exists():
                shutil.copytree(reports[result.module], LOGS / step / result.module, dirs_exist_ok=True)
        if not any(each.tests for each in results):
            maven.verdict = FAILED
            maven.problems.append("no test was run")
        return results if maven.acceptable else [maven, *results]
