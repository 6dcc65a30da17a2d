"""The rate at which a restore replays WAL from MinIO, behind a round trip of 30 ms."""

import re
from statistics import median

from compare import HOME, say
from harness.commands import LabError, wait_until
from recovery.cluster import Cluster, timed
from recovery.figures import Figures

STORE = "4"
SECRET = "store-secret"


def use_distant_store(cluster: Cluster) -> None:
    hosts = cluster.hosts
    minio = cluster.call([str(HOME / "scripts" / "backup-stores")]).split()[-1] + "/minio"
    hosts.environment["LAB_ROUND_TRIP_MS"] = "30"
    hosts.script("net.sh", "far", STORE)
    store, address = hosts.directory / "store", hosts.address(STORE)
    start = f"""
        mkdir -p {store}/data/pgsql && cd {store}
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=store -keyout private.key -out public.crt
        export HOME={store} MINIO_UPDATE=off MINIO_BROWSER=off MINIO_ROOT_USER=backup MINIO_ROOT_PASSWORD={SECRET}
        setsid -f {minio} server --certs-dir={store} --address={address}:9000 data >log 2>&1"""
    cluster.call(hosts.on(STORE, "sh", "-ec", start))
    if not wait_until(lambda: "API:" in (store / "log").read_text(), 60):
        raise LabError("MinIO has not started")
    options = (
        f"type: s3, s3_endpoint: {address}, storage_port: 9000, storage_verify_tls: n, s3_region: us-east-1, "
        f"s3_bucket: pgsql, s3_uri_style: path, s3_key: backup, s3_key_secret: {SECRET},"
    )
    inventory = hosts.directory / "inventory.yml"
    inventory.write_text(re.sub(r"path: \S+/backups,", options, inventory.read_text()))
    hosts.cluster("cli", "apply", str(inventory))


def replay(cluster: Cluster, runs: int) -> Figures:
    """A branch is restored like the cluster. The time of one without WAL to replay is subtracted."""
    Cluster(cluster.hosts, 1, cluster.clients).build(members=1)
    use_distant_store(cluster)
    cluster.matriarch("backup", "--type=full")

    def branch_s() -> float:
        seconds = timed(lambda: cluster.hosts.cluster("cli", "branch", "create", "pg-test", patience=900))
        cluster.hosts.cluster("cli", "branch", "drop", "pg-test")
        say(f"a branch took {seconds:.1f} s")
        return seconds

    fixed_s = median(branch_s() for _ in range(runs))
    position = "SELECT pg_current_wal_lsn() - '0/0'"
    before = cluster.number(position)
    cluster.call(cluster.hosts.client("pgbench", "1", "--initialize", "--quiet", f"--scale={cluster.scale}"))
    cluster.settle()
    megabytes = (cluster.number(position) - before) / 1e6
    rates = [round(megabytes / (branch_s() - fixed_s), 1) for _ in range(runs)]
    return {"mb_per_s": median(rates), "wal_mb": round(megabytes), "samples": rates}
