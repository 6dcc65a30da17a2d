"""What has to work on the old cluster, and the figures that are compared with the new one."""

import json
import re
import shutil
import time
from contextlib import closing
from datetime import datetime
from pathlib import Path
from statistics import median

from aged import repository
from aged.cluster import NAME, TIMEOUT_S, Cluster
from compare import say
from harness import processes
from harness.commands import LabError, wait_until
from harness.faults import FAULTS
from harness.monitor import Monitor
from harness.trial import Trials

CONSOLE = f"http://127.0.0.1:7400/ui/#/clusters/{NAME}"
PG_RTO_S = 30
LOOK_S = 35  # by then each agent has read the repository, and a new primary has begun its backup


def require(holds: object, what: str) -> None:
    if not holds:
        raise LabError(what)


def agents(cluster: Cluster) -> list[processes.Process]:
    return [processes.find(cluster.hosts.namespace(host), "agent")[0] for host in cluster.hosts.hosts]


def memory_mb(cluster: Cluster) -> float:
    """The anonymous resident memory of the largest agent."""
    statuses = "".join(Path(f"/proc/{agent.pid}/status").read_text() for agent in agents(cluster))
    return round(max(map(int, re.findall(r"RssAnon:\s+(\d+)", statuses))) / 1024, 1)


def settle(cluster: Cluster) -> None:
    time.sleep(LOOK_S)
    require(wait_until(cluster.is_idle, TIMEOUT_S, 5), "an operation does not end")


def outage_s(cluster: Cluster, fault: str, runs: int) -> float:
    outages = []
    with closing(Monitor(cluster.hosts)) as monitor:
        trials = Trials(cluster.hosts, monitor, PG_RTO_S, TIMEOUT_S, cluster.is_ready)
        for _ in range(runs):
            outcome = trials.run(FAULTS[fault], lead_in_s=2)
            say(f"{FAULTS[fault].title}: {outcome.sentence()}")
            require(outcome.outage_s and outcome.streaming_s and outcome.lost == 0, outcome.sentence())
            outages.append(outcome.outage_s or 0)
            settle(cluster)
    return median(outages)


def promotion_s(cluster: Cluster, runs: int) -> float:
    """PostgreSQL's own part of the last failovers: by its log, from the request until it accepts writes."""
    spans = []
    for log in cluster.hosts.directory.glob("nodes/*/logs/postgresql.log"):
        began = ""
        for line in log.read_text(errors="replace").splitlines():
            if "received promote request" in line:
                began = line[:23]
            elif began and "ready to accept connections" in line:
                spans.append((datetime.fromisoformat(began), datetime.fromisoformat(line[:23])))
                began = ""
    require(len(spans) >= runs, "the logs lack a promotion")
    return median((end - start).total_seconds() for start, end in sorted(spans)[-runs:])


def views(cluster: Cluster) -> None:
    say("list, risk, backups and the console")
    require(cluster.matriarch("list").count("streaming") == 2, "list does not show two standbys")
    risk = cluster.matriarch("risk", "--output=json", check=False)
    require('"wraparound"' in risk and "archive-gap" not in risk, risk)
    listed = json.loads(cluster.matriarch("backups", "--ranges", "--output=json"))
    require(not listed["problems"], str(listed["problems"]))
    require(len(listed["backups"]) + listed["omitted"] > repository.HOURS, "backups are not counted")
    require("offline" in json.dumps(listed["backups"]), "the offline backup is not listed with its reason")
    browser = ["chromium", "--headless", "--no-sandbox", f"--user-data-dir={cluster.hosts.directory}/browser"]
    page = ["--timeout=20000", "--virtual-time-budget=5000", "--dump-dom", CONSOLE]
    shown = cluster.call(["ip", "netns", "exec", cluster.hosts.namespace("ctl").name, *browser, *page])
    require(listed["backups"][-1]["backup"]["label"] in shown, "the console does not show the last backup")


def recovery(cluster: Cluster) -> None:
    patience = f"--timeout={TIMEOUT_S}s"
    say("backup")
    cluster.matriarch("backup", patience)
    say("drill")
    cluster.matriarch("drill", "--backup=newest", patience)
    say("restore")
    (target,) = cluster.sql("CREATE TABLE dropped AS SELECT 1", "SELECT clock_timestamp()")
    cluster.sql("DROP TABLE dropped")
    cluster.matriarch("restore", f"--time={target}", patience)
    cluster.await_ready()
    require(cluster.sql("TABLE dropped", "DROP TABLE dropped") == ["1"], "the restore lacks the table")
    require(len(list(cluster.hosts.directory.glob("volumes/*/*before-restore*"))) == 1, "a rewind has copied old data")
    for replaced in list(cluster.hosts.directory.glob("[nv]*/*/*before-restore*")):  # in nodes and volumes
        shutil.rmtree(replaced)
    settle(cluster)
