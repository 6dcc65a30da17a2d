"""What `adopt` and `release` need of Patroni. Runs in Patroni's own interpreter, and so reads its configuration and
its DCS as Patroni does. Arguments: an action, the data directory, the directory of saved files, the candidates' pids.

Hosts may have Python 3.6.
"""

import importlib
import ipaddress
import json
import os
import re
import site
import socket
import ssl
import subprocess
import sys
import time
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

if TYPE_CHECKING:
    from collections.abc import Callable

    Json = dict[str, Any]
    # Patroni's classes differ between its versions.
    Dcs = Any
    Cluster = Any

ACTION, DATA, ADOPTED = sys.argv[1], sys.argv[2], Path(sys.argv[3])
SAVED = ADOPTED / "patroni.json"
STAND_IN = ADOPTED / "stand-in"
SUPERVISORS = ("runsv", "supervisord", "s6-supervise", "supervise", "dumb-init", "tini", "patroni")
DCS_SECTIONS = ("etcd3", "etcd", "consul", "zookeeper", "exhibitor", "kubernetes", "raft")
CALLBACKS = ("on_start", "on_stop", "on_restart", "on_reload", "on_role_change")
# Patroni adds their defaults to a member's configuration. The notes take them from its DCS.
DYNAMIC = (
    *("ttl", "loop_wait", "retry_timeout", "standby_cluster", "failsafe_mode", "check_timeline"),
    *("maximum_lag_on_failover", "maximum_lag_on_syncnode", "synchronous_mode", "synchronous_mode_strict"),
    *("synchronous_node_count", "primary_start_timeout", "primary_stop_timeout", "master_start_timeout"),
    *("master_stop_timeout", "max_timelines_history"),
)
# By section, the keys that carry over, that only say how to reach or start something, or that have a note of
# their own. A note names any other.
KNOWN_KEYS = {
    "": {"name", "scope", "namespace", "restapi", "postgresql", "tags", "bootstrap", "ctl", "watchdog", "log"}
    | {*DCS_SECTIONS, *DYNAMIC},
    "postgresql": {"name", "scope", "retry_timeout", "listen", "connect_address", "data_dir", "config_dir", "bin_dir"}
    | {"authentication", "callbacks", "parameters", "pg_hba", "pg_ident", "pgpass", "database", "use_pg_rewind"}
    | {"use_unix_socket", "use_unix_socket_repl", "use_slots", "replication", "superuser"},
    "restapi": {"listen", "connect_address", "auth", "authentication", "certfile", "keyfile", "cafile", "allowlist"}
    | {"allowlist_include_members", "verify_client"},
    "replication": {"username", "password", "sslmode", "sslrootcert"},
}
# Patroni ignores these in its DCS.
LOCAL_ONLY = ("connect_address", "proxy_address", "listen", "config_dir", "data_dir", "pgpass", "authentication")
# Patroni takes any text but an empty one for true.
FLAGS = ("nofailover", "nosync", "noloadbalance")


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
        remedy = "run matriarch prepare --patroni URL"
        problems.append(f"sudo does not allow `systemctl {verb} --now {unit}` without a password; {remedy}")
    return problems


def unit_value(unit: str, name: str) -> str:
    return (run("systemctl", "show", "-p", name, unit) or "").partition("=")[2]


def side_effects(unit: str) -> "list[str]":
    """What systemd would do besides stopping Patroni."""
    dependent = " ".join(unit_value(unit, name) for name in ("RequiredBy", "BoundBy", "ConsistsOf")).split()
    problems = [
        f"stopping {unit} would stop {other}; remove that dependency"
        for other in dependent
        if other.endswith(".service") and run("systemctl", "is-active", other)
    ]
    is_preserved = unit_value(unit, "RuntimeDirectoryPreserve") == "yes"
    if "postgresql" in unit_value(unit, "RuntimeDirectory").split() and not is_preserved:
        problems.append(f"stopping {unit} would delete /run/postgresql; set RuntimeDirectoryPreserve=yes")
    return problems


def stop_problems(process: "Json") -> "list[str]":
    if process["unit"]:
        return unit_problems(process["unit"], "disable") + side_effects(process["unit"])
    if process["pid"] == "1":
        return ["Patroni is the first process of a container, which would end with it"]
    parent = Path("/proc", process["pid"], "stat").read_text().rsplit(")", 1)[1].split()[1]
    name = Path("/proc", parent, "comm").read_text().strip() if parent != "0" else ""
    return [f"Patroni runs under {name}, which would restart it or exit with it"] if name in SUPERVISORS else []


def uses_watchdog(watchdog: "Json") -> bool:
    is_usable = os.access(watchdog.get("device", "/dev/watchdog"), os.W_OK)
    return is_usable and watchdog.get("mode") not in ("off", False)


def networks(entry: str) -> "list[str]":
    try:
        return [str(ipaddress.ip_network(entry, strict=False)) if "/" in entry else str(ipaddress.ip_address(entry))]
    except ValueError:
        try:
            return sorted({str(found[4][0]) for found in socket.getaddrinfo(entry, None)})
        except OSError:
            return []


def ssl_variables(login: "Json") -> "Json":
    """Given a root certificate, libpq verifies the issuer in every mode."""
    root = os.path.abspath(login.get("sslrootcert") or os.path.expanduser("~/.postgresql/root.crt"))
    if login.get("sslrootcert") == "system":
        root = ssl.get_default_verify_paths().cafile
    mode = "verify-ca" if login.get("sslmode") == "require" and os.path.exists(root) else login.get("sslmode")
    if mode in ("verify-ca", "verify-full"):
        return {"pg_replication_sslmode": mode, "pg_replication_sslrootcert": root}
    return {"pg_replication_sslmode": mode} if mode == "require" else {}


def carried(config: "Json", cluster: "Cluster") -> "Json":
    """What the member's own configuration means in an inventory, and the secrets that go with it."""
    rest, postgresql = config["restapi"], config["postgresql"]
    variables = ssl_variables(postgresql.get("authentication", {}).get("replication", {}))
    variables.update({f"pg_callback_{name}": (postgresql.get("callbacks") or {}).get(name) for name in CALLBACKS})
    if rest.get("certfile"):
        variables.update(
            {f"patroni_{key}": os.path.abspath(rest[key]) for key in ("certfile", "keyfile") if key in rest}
        )
    if str(rest["listen"]).rsplit(":", 1)[0] in ("", "*", "0.0.0.0", "[::]", "::"):
        variables["patroni_listen"] = "0.0.0.0"
    # Agents check no client certificates, so write requests that need one stay off.
    user, _, password = str(rest.get("auth", "") if rest.get("verify_client") != "optional" else "").partition(":")
    if password:
        allowed = [str(entry) for entry in rest.get("allowlist") or []]
        if rest.get("allowlist_include_members"):
            allowed += [urlsplit(member.api_url).hostname for member in cluster.members]
        allowlist = ",".join(sorted({network for entry in allowed for network in networks(entry)}))
        allowlist = allowlist or ("127.0.0.1" if allowed else "")
        variables.update(patroni_username=user, patroni_keep_password="true", patroni_allowlist=allowlist)
    return {
        "variables": {key: str(value) for key, value in variables.items() if value},
        "restPassword": password or None,
    }


def etcd_of(config: "Json", dcs: "Dcs") -> "tuple[list[str], Json]":
    """Its members as host:port, and the credentials. They come from etcd where Patroni has a URL or a local member."""
    etcd = config.get("etcd3") or config["etcd"]
    hosts = etcd.get("hosts") or ([] if "port" in etcd else etcd.get("host")) or []
    hosts = re.split(r"\s*,\s*", hosts) if isinstance(hosts, str) else hosts
    urls = list(dcs._client.machines_cache)
    if not hosts or any(re.match(r"127\.|localhost|\[::1|.*/", host) for host in hosts):
        hosts = sorted(urlsplit(url).netloc for url in urls)
    access: Json = {}
    if urls[0].startswith("https:"):
        access["authorities"] = Path(etcd.get("cacert") or ssl.get_default_verify_paths().cafile).read_text()
        if etcd.get("cert"):
            key = Path(etcd.get("key") or etcd["cert"]).read_text()
            chain = re.findall("-+BEGIN CERTIFICATE[^ ]+ CERTIFICATE-+", Path(etcd["cert"]).read_text())
            access["identity"] = {"certificates": "\n".join([*chain, ""]), "key": key}
    if etcd.get("username") and etcd.get("password"):
        access["login"] = {"user": str(etcd["username"]), "password": str(etcd["password"])}
    return hosts, access


def with_dynamic(config: "Json", dynamic: "Json") -> "Json":
    """The member's configuration with the section postgresql as Patroni merges it."""
    shared = {key: value for key, value in (dynamic.get("postgresql") or {}).items() if key not in LOCAL_ONLY}
    # The member's use_slots is Patroni's default.
    uses_slots = shared.get("use_slots", True)
    return {**config, "postgresql": {**shared, **config["postgresql"], "use_slots": uses_slots}}


def keys_left_behind(config: "Json") -> "list[str]":
    postgresql, rest = config["postgresql"], config["restapi"]
    logins = postgresql.get("authentication", {})
    sections = {"": config, "postgresql": postgresql, "restapi": rest, "replication": logins.get("replication", {})}
    others = [
        f"{section}.{key}".lstrip(".")
        for section, values in sections.items()
        for key, value in values.items()
        if value and key not in KNOWN_KEYS[section]
    ]
    changed = {
        "watchdog": uses_watchdog(config.get("watchdog") or {}),
        "restapi.verify_client": rest.get("verify_client") == "optional",
        "restapi without authentication": not rest.get("auth"),
        "restapi.allowlist_include_members": rest.get("allowlist_include_members"),
        "postgresql.authentication.rewind": logins.get("rewind"),
        "postgresql.use_slots: false": not postgresql.get("use_slots", True),
        "postgresql.use_pg_rewind: false": not postgresql.get("use_pg_rewind"),
    }
    return others + [key for key, holds in changed.items() if holds]


def description(config: "Json", dynamic: "Json", members: "list[str]", problems: "list[str]") -> "Json":
    postgresql = config["postgresql"]
    logins = postgresql.get("authentication", {})
    section = next((name for name in DCS_SECTIONS if name in config), "")
    declared = config.get("tags") or {}
    tags = {key: bool(value) if key in FLAGS and value is not None else value for key, value in declared.items()}
    return {
        "name": config["name"],
        "scope": str(config["scope"]),
        "namespace": config.get("namespace", "/service/"),
        "slot": importlib.import_module("patroni.dcs").slot_name_from_member_name(config["name"]),
        "restPort": int(str(config["restapi"]["listen"]).rsplit(":", 1)[-1]),
        "https": "certfile" in config["restapi"],
        "dcs": section,
        "dcsHosts": [],
        "replicationUser": logins.get("replication", {}).get("username", "replicator"),
        "replicationPassword": str(logins.get("replication", {}).get("password") or "") or None,
        "superuser": logins.get("superuser", {}).get("username", "postgres"),
        "superuserPassword": str(logins.get("superuser", {}).get("password") or "") or None,
        "tags": json.loads(json.dumps(tags, default=str)),
        "localKeys": keys_left_behind(config),
        "dynamic": dynamic,
        "members": members,
        "problems": problems,
    }


def describe(process: "Json") -> "Json":
    config = configuration(process)
    dcs = connect(config)
    cluster = dcs.get_cluster()
    problems = stop_problems(process)
    rest = config["restapi"]
    if rest.get("certfile") and (rest.get("verify_client") == "required" or rest.get("keyfile_password")):
        problems.append("agents support neither restapi.verify_client: required nor restapi.keyfile_password")
    if cluster.failover:
        problems.append("Patroni has a failover or switchover pending; wait for it, or run patronictl flush")
    if cluster.config is None:
        sys.exit("Patroni has no configuration in its DCS")
    config = with_dynamic(config, cluster.config.data)
    found = description(config, cluster.config.data, [member.name for member in cluster.members], problems)
    found["carried"] = carried(config, cluster)
    if found["dcs"].startswith("etcd"):
        found["dcsHosts"], found["carried"]["etcd"] = etcd_of(config, dcs)
        names = [urlsplit("//" + host).hostname or "" for host in found["dcsHosts"]]
        usable = {name: [one for one in networks(name) if one not in (name, "127.0.1.1")] for name in names}
        found["carried"]["addresses"] = {name: addresses[0] for name, addresses in usable.items() if addresses}
    return found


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


def real_members(cluster: "Cluster") -> "dict[str, Json]":
    return {member.name: member.data for member in cluster.members if not member.data.get("stand_in")}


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
        lambda cluster: all(bool(member.get("pause")) == paused for member in real_members(cluster).values()),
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
    print("set log_min_messages = fatal; set log_min_error_statement = panic; set pg_stat_statements.track = none;")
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
    if now["synchronous"]:
        if not dynamic.get("synchronous_mode"):
            dynamic.update(synchronous_mode=True, synchronous_mode_strict=True)
        if now.get("strict") is not None:
            dynamic["synchronous_mode_strict"] = now["strict"]
        if now.get("nodeCount"):
            dynamic["synchronous_node_count"] = now["nodeCount"]
    elif not now.get("upstream") and dynamic.get("synchronous_mode"):
        dynamic["synchronous_mode"] = False
    # Patroni would demote a standby cluster that has been promoted.
    standby = dynamic.pop("standby_cluster", None) or {}
    if now.get("upstream"):
        wanted = now["upstream"]
        if any(wanted["host"] in networks(name.strip()) for name in str(standby.get("host", "")).split(",")):
            del wanted["host"]
        dynamic["standby_cluster"] = {key: value for key, value in dict(standby, **wanted).items() if value != ""}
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


def takes_hook(process: "Json") -> bool:
    """Whether Patroni's interpreter reads the site directory of the user that this one has."""
    flags = "".join(word for word in process["command"][1:3] if re.fullmatch(r"-\w+", word))
    environment = process["environment"]
    base = environment.get("PYTHONUSERBASE") or os.path.expanduser("~/.local")
    is_off = re.search("[sSI]", flags) or environment.get("PYTHONNOUSERSITE")
    return bool(site.ENABLE_USER_SITE) and not is_off and base == site.getuserbase()


def stand_in() -> None:
    host = json.loads((ADOPTED.parent / "agent/config.json").read_text())["address"]
    config = configuration(saved())
    sys.path.append(str(ADOPTED))
    module = importlib.import_module("handover_stand_in")
    server = module.StandIn(config, host, Path(DATA), STAND_IN)
    module.start(server, lambda: connect(dict(config, ttl=30, loop_wait=1)), takes_hook(saved()), "etcd3" in config)


def launch_past_stand_in() -> None:
    """Ends the stand-in first, unless Patroni is going to. A Patroni that loads the hook puts the word back."""
    words = STAND_IN.read_text() if STAND_IN.exists() else ""
    if "hook" in words:
        STAND_IN.write_text(words.replace("hook\n", ""))
    elif STAND_IN.exists():
        STAND_IN.unlink()
    try:
        launch(saved())
    except (OSError, subprocess.CalledProcessError):
        if STAND_IN.exists():
            STAND_IN.write_text(words)
        raise


def start(leads: bool) -> None:
    is_running = running() is not None
    config = configuration(saved())
    dcs = connect(config)
    if not is_running:
        if leads and Path(DATA, "standby.signal").exists() and dcs.get_cluster().leader is None:
            # In pause mode the leader of a standby cluster does not take a free key.
            dcs.attempt_to_acquire_leader()
        launch_past_stand_in()
    name = config["name"]
    leads = leads or not Path(DATA, "standby.signal").exists()

    def has_joined(cluster: "Cluster") -> bool:
        holds_key = cluster.leader is not None and cluster.leader.name == name
        return real_members(cluster).get(name, {}).get("state") in ("running", "streaming") and holds_key == leads

    await_cluster(dcs, f"Patroni has joined as {name}; see {saved()['unit'] or saved()['log']}", has_joined)
    if STAND_IN.exists():
        STAND_IN.unlink()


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
    found = description(config, process["dynamic"], [], problems + version_problems(config))
    print(json.dumps(dict(found, closesPort=not takes_hook(process))))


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
    "stand-in": stand_in,
    "start": lambda: start(False),
    "start-leader": lambda: start(True),
}

try:
    ACTIONS[ACTION]()
except Exception as failure:
    # A YAML error quotes the file, which holds passwords.
    said = "" if "yaml" in type(failure).__module__ else f": {failure}"
    sys.exit(f"Patroni's {ACTION} step failed with {type(failure).__name__}{said}")
