"""What `adopt` and `release` need of Patroni. Runs in Patroni's own interpreter, and so reads its configuration and
its DCS as Patroni does. Arguments: an action, the data directory, the directory of saved files, the candidates' pids.

Hosts may have Python 3.6.
"""

import importlib
import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Callable

    Json = dict[str, Any]
    # Patroni's classes differ between its versions.
    Dcs = Any
    Cluster = Any

ACTION, DATA, ADOPTED = sys.argv[1], sys.argv[2], Path(sys.argv[3])
SAVED = ADOPTED / "patroni.json"
SUPERVISORS = ("runsv", "supervisord", "s6-supervise", "supervise", "dumb-init", "tini", "patroni")
DCS_SECTIONS = ("etcd3", "etcd", "consul", "zookeeper", "exhibitor", "kubernetes", "raft")
LOCAL_ONLY = ("callbacks", "pre_promote", "before_stop", "create_replica_methods", "create_replica_method")


def words(path: Path) -> "list[str]":
    return [os.fsdecode(word) for word in path.read_bytes().split(b"\0")[:-1]]


def run(*command: str) -> "str | None":
    """Its output, or None if it fails."""
    try:
        return subprocess.check_output(command, stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL).decode().strip()
    except (OSError, subprocess.CalledProcessError):
        return None


def unit_of(process: Path) -> str:
    match = re.search(r"/([^/\n]+\.service)$", (process / "cgroup").read_text(), re.MULTILINE)
    if match is None:
        return ""
    unit = match.group(1)
    is_main = run("systemctl", "show", "-p", "MainPID", unit) == "MainPID=" + process.name
    return unit if is_main or "patroni" in unit else ""


def examine(pid: str) -> "Json":
    process = Path("/proc", pid)
    log = os.readlink(process / "fd/2")
    return {
        "pid": pid,
        "command": words(process / "cmdline"),
        "environment": dict(word.split("=", 1) for word in words(process / "environ") if "=" in word),
        "directory": os.readlink(process / "cwd"),
        "log": log if os.path.isfile(log) and os.access(log, os.W_OK) else str(ADOPTED.parent / "patroni.log"),
        "unit": unit_of(process),
    }


def configuration(process: "Json") -> "Json":
    program = next(i for i, word in enumerate(process["command"]) if re.search(r"(^|/)patroni(\.py)?$", word))
    files = [word for word in process["command"][program + 1 :] if not word.startswith("-")]
    os.environ.clear()
    os.environ.update(process["environment"])
    if os.access(process["directory"], os.X_OK):
        os.chdir(process["directory"])
    sys.path[:0] = [path for path in os.environ.get("PYTHONPATH", "").split(":") if path]
    sys.path.append(os.path.dirname(process["command"][program]))
    return dict(importlib.import_module("patroni.config").Config(files[0] if files else "", validator=None).copy())


def running() -> "Json | None":
    """The process that manages the data directory, or None."""
    for pid in sys.argv[4:]:
        try:
            process = examine(pid)
        except FileNotFoundError:
            continue
        if os.path.realpath(configuration(process)["postgresql"]["data_dir"]) == os.path.realpath(DATA):
            return process
    return None


def saved() -> "Json":
    return dict(json.loads(SAVED.read_text()))


def connect(config: "Json") -> "Dcs":
    return importlib.import_module("patroni.dcs").get_dcs(dict(config, patronictl=True))


def unit_problems(unit: str, verb: str) -> "list[str]":
    problems = []
    if run("systemctl", "show", "-p", "KillMode", unit) not in ("KillMode=process", "KillMode=none"):
        problems.append(f"stopping {unit} would kill PostgreSQL; set KillMode=process and run systemctl daemon-reload")
    if run("sudo", "-n", "-l", "systemctl", verb, "--now", unit) is None:
        problems.append(f"sudo does not allow `systemctl {verb} --now {unit}` without a password")
    return problems


def stop_problems(process: "Json") -> "list[str]":
    if process["unit"]:
        return unit_problems(process["unit"], "disable")
    if process["pid"] == "1":
        return ["Patroni is the first process of a container, which would end with it"]
    parent = Path("/proc", process["pid"], "stat").read_text().rsplit(")", 1)[1].split()[1]
    name = Path("/proc", parent, "comm").read_text().strip() if parent != "0" else ""
    return [f"Patroni runs under {name}, which would restart it or exit with it"] if name in SUPERVISORS else []


def uses_watchdog(watchdog: "Json") -> bool:
    is_usable = os.access(watchdog.get("device", "/dev/watchdog"), os.W_OK)
    return is_usable and watchdog.get("mode") not in ("off", False)


def description(config: "Json", dynamic: "Json", members: "list[str]", problems: "list[str]") -> "Json":
    postgresql = config["postgresql"]
    logins = postgresql.get("authentication", {})
    section = next((name for name in DCS_SECTIONS if name in config), "")
    dcs = config.get(section, {})
    hosts = dcs.get("hosts") or dcs.get("host") or []
    return {
        "name": config["name"],
        "scope": str(config["scope"]),
        "namespace": config.get("namespace", "/service/"),
        "slot": importlib.import_module("patroni.dcs").slot_name_from_member_name(config["name"]),
        "restPort": int(str(config["restapi"]["listen"]).rsplit(":", 1)[-1]),
        "https": "certfile" in config["restapi"],
        "dcs": section,
        "dcsHosts": re.split(r"\s*,\s*", hosts) if isinstance(hosts, str) else hosts,
        "replicationUser": logins.get("replication", {}).get("username", "replicator"),
        "replicationPassword": str(logins.get("replication", {}).get("password") or "") or None,
        "superuser": logins.get("superuser", {}).get("username", "postgres"),
        "superuserPassword": str(logins.get("superuser", {}).get("password") or "") or None,
        "tags": {name: json.dumps(value, default=str).strip('"') for name, value in (config.get("tags") or {}).items()},
        "localKeys": [f"postgresql.{key}" for key in LOCAL_ONLY if key in postgresql]
        + (["citus"] if config.get("citus") else [])
        + (["watchdog"] if uses_watchdog(config.get("watchdog") or {}) else [])
        + [f"restapi.{key}" for key in ("authentication", "allowlist") if key in config["restapi"]],
        "dynamic": dynamic,
        "members": members,
        "problems": problems,
    }


def describe(process: "Json") -> "Json":
    config = configuration(process)
    cluster = connect(config).get_cluster()
    problems = stop_problems(process)
    if cluster.failover:
        problems.append("Patroni has a failover or switchover pending; wait for it, or run patronictl flush")
    if cluster.config is None:
        sys.exit("Patroni has no configuration in its DCS")
    return description(config, cluster.config.data, [member.name for member in cluster.members], problems)


def save(process: "Json") -> None:
    process["dynamic"] = describe(process)["dynamic"]
    process["enabled"] = bool(process["unit"]) and run("systemctl", "is-enabled", process["unit"]) == "enabled"
    with SAVED.open("w") as file:
        json.dump(process, file, indent=2)
        file.flush()
        os.fsync(file.fileno())
    (ADOPTED / "patroni.python").write_text(sys.executable)


def await_cluster(dcs: "Dcs", what: str, condition: "Callable[[Cluster], bool]") -> None:
    deadline = time.monotonic() + 20 + 3 * min(saved()["dynamic"].get("loop_wait", 10), 30)
    while not condition(dcs.get_cluster()):
        if time.monotonic() > deadline:
            sys.exit("timed out waiting until " + what)
        time.sleep(0.25)


def set_pause(paused: bool) -> None:
    dcs = connect(configuration(saved()))
    config = dcs.get_cluster().config
    dynamic = {key: value for key, value in config.data.items() if key != "pause"}
    if paused:
        dynamic["pause"] = True
    if dynamic != config.data and not dcs.set_config_value(json.dumps(dynamic), config[0]):
        sys.exit("Patroni's configuration was changed concurrently")
    await_cluster(
        dcs,
        "every member of Patroni has " + ("paused" if paused else "resumed"),
        lambda cluster: all(bool(member.data.get("pause")) == paused for member in cluster.members),
    )


def check(process: "Json") -> None:
    """Prints what is to be stopped. A Patroni that is not paused would stop PostgreSQL, or its peers fail over."""
    config = configuration(process)
    cluster = connect(config).get_cluster()
    own = [member for member in cluster.members if member.name == config["name"]]
    if not (cluster.config and cluster.config.data.get("pause") and own and own[0].data.get("pause")):
        sys.exit("Patroni is no longer paused; run patronictl pause --wait, or matriarch release --to-patroni")
    print(process["pid"], process["unit"], sep="\n")


def logins() -> None:
    """Prints the SQL that gives Patroni's roles their passwords back."""
    print("set log_statement = none; set log_min_duration_statement = -1; set log_min_error_statement = panic;")
    for login in configuration(saved())["postgresql"].get("authentication", {}).values():
        if login.get("username") and login.get("password"):
            role, password = login["username"].replace('"', '""'), str(login["password"]).replace("'", "''")
            print(f"alter role \"{role}\" password '{password}';")


def reset() -> None:
    """Writes the saved dynamic configuration, paused, with what has changed under Matriarch."""
    now = json.loads((ADOPTED / "release.json").read_text())
    dynamic = dict(saved()["dynamic"], pause=True)
    settings = ADOPTED / "settings.conf"
    before = settings.read_text(errors="replace").splitlines() if settings.exists() else []
    for name, value in now["parameters"].items():
        quoted = value.replace("\\", "\\\\").replace("'", "''")
        if before and f"{name} = '{quoted}'" not in before:
            postgresql = dynamic.setdefault("postgresql", {})
            postgresql["parameters"] = dict(postgresql.get("parameters") or {}, **{name: value})
    # Patroni drops every idle slot that it does not know.
    ignored = dynamic.get("ignore_slots") or []
    unknown = [{"name": name} for name in now["userSlots"] if name not in (dynamic.get("slots") or {})]
    if unknown:
        dynamic["ignore_slots"] = ignored + [slot for slot in unknown if slot not in ignored]
    if now["synchronous"] and not dynamic.get("synchronous_mode"):
        dynamic.update(synchronous_mode=True, synchronous_mode_strict=True)
    dcs = connect(configuration(saved()))
    cluster = dcs.get_cluster()
    if cluster.initialize != now["system"]:
        dcs.initialize(cluster.initialize is None, now["system"])
    if not dcs.set_config_value(json.dumps(dynamic)):
        sys.exit("cannot write Patroni's configuration to its DCS")
    dcs.delete_sync_state()


def launch(process: "Json") -> None:
    if process["unit"]:
        verb = ["enable", "--now"] if process["enabled"] else ["start"]
        subprocess.check_call(["sudo", "-n", "systemctl", *verb, process["unit"]], stdin=subprocess.DEVNULL)
        return
    with open(process["log"], "ab") as log:
        subprocess.Popen(
            [sys.executable, *process["command"][1:]],
            env=process["environment"],
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            start_new_session=True,
        )


def start() -> None:
    is_running = running() is not None
    config = configuration(saved())
    dcs = connect(config)
    if not is_running:
        launch(saved())
    name = config["name"]
    is_primary = not Path(DATA, "standby.signal").exists()

    def has_joined(cluster: "Cluster") -> bool:
        own = [member.data for member in cluster.members if member.name == name]
        leads = cluster.leader is not None and cluster.leader.name == name
        return bool(own and own[0].get("state") in ("running", "streaming") and leads == is_primary)

    await_cluster(dcs, f"Patroni has joined as {name}; see {saved()['unit'] or saved()['log']}", has_joined)


def version_problems(config: "Json") -> "list[str]":
    """After a major upgrade Patroni would join the running server, and fail to start it again."""
    program = os.path.join(config["postgresql"].get("bin_dir") or "", "postgres")
    major = Path(DATA, "PG_VERSION").read_text().strip()
    if re.search(r"\(PostgreSQL\) " + major + r"(\D|$)", run(program, "--version") or ""):
        return []
    return [f"the data are of PostgreSQL {major}, but {program} is not; change Patroni's postgresql.bin_dir"]


def describe_saved() -> None:
    process = saved()
    verb = "enable" if process["enabled"] else ""
    problems = unit_problems(process["unit"], verb) if verb else []
    config = configuration(process)
    print(json.dumps(description(config, process["dynamic"], [], problems + version_problems(config))))


def find() -> None:
    """Prints the process and its unit. A unit that is not running now would start Patroni later."""
    process = running()
    if process is not None:
        print(process["pid"], process["unit"], sep="\n")
    elif SAVED.exists() and saved()["unit"]:
        print("", saved()["unit"], sep="\n")


def with_running(action: "Callable[[Json], None]") -> None:
    process = running()
    if process is not None:
        action(process)


ACTIONS: "dict[str, Callable[[], None]]" = {
    "describe": lambda: with_running(lambda process: print(json.dumps(describe(process)))),
    "running": lambda: with_running(lambda process: print(process["pid"])),
    "password": lambda: with_running(
        lambda process: print(description(configuration(process), {}, [], [])["superuserPassword"] or "")
    ),
    "save": lambda: with_running(save),
    "check": lambda: with_running(check),
    "find": find,
    "pause": lambda: set_pause(True),
    "undo": lambda: set_pause(bool(saved()["dynamic"].get("pause"))),
    "resume": lambda: set_pause(False),
    "saved": describe_saved,
    "logins": logins,
    "reset": reset,
    "start": start,
}

try:
    ACTIONS[ACTION]()
except Exception as failure:
    # A YAML error quotes the file, which holds passwords.
    said = "" if "yaml" in type(failure).__module__ else f": {failure}"
    sys.exit(f"Patroni's {ACTION} step failed with {type(failure).__name__}{said}")
