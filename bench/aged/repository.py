"""Puts three years of hourly backups and their WAL before the real backups of a repository. Their files are empty."""

import hashlib
import json
import os
import shutil
import time
from collections.abc import Iterator
from pathlib import Path

HOURS = 3 * 365 * 24
LONGEST_CHAIN = 91 * 24  # the last one; those before it last a day
WAL_DIRECTORIES = 1954  # of 256 segments each
SEGMENTS_AN_HOUR = WAL_DIRECTORIES * 256 // HOURS

Sections = dict[str, dict[str, str]]


def segment_name(number: int) -> str:
    return f"{1:08X}{number // 256:08X}{number % 256:08X}"


def sparse(path: Path, size: int) -> None:
    with path.open("wb") as file:
        file.truncate(size)


def backups(model: dict[str, object], began: int) -> Iterator[tuple[str, str]]:
    """The second chain is of pgBackRest before 2.38, and the third begins with an offline backup."""
    chain: list[str] = []
    for hour in range(HOURS):
        if hour % 24 == 0 and hour <= HOURS - LONGEST_CHAIN:
            chain = []
        at, segment = began + hour * 3600, hour * SEGMENTS_AN_HOUR + 1
        entry = dict(model)
        for end, offset in (("start", 40), ("stop", 256)):
            entry[f"backup-timestamp-{end}"] = at + offset
            entry[f"backup-archive-{end}"] = segment_name(segment)
            entry[f"backup-lsn-{end}"] = f"{segment // 256:X}/{(segment % 256 << 24) + offset:X}"
            if 24 <= hour <= 48:
                del entry[f"backup-lsn-{end}"]
            if hour == 48:
                del entry[f"backup-archive-{end}"]
        if chain:
            entry |= {"backup-type": "incr", "backup-prior": chain[-1], "backup-reference": chain}
        stamp = time.strftime("%Y%m%d-%H%M%S", time.gmtime(at))
        label = f"{chain[0]}_{stamp}I" if chain else f"{stamp}F"
        yield label, json.dumps(entry, separators=(",", ":"), sort_keys=True)
        chain.append(label)


def read_info(file: Path) -> Sections:
    sections: Sections = {}
    for line in file.read_text().splitlines():
        if line.startswith("["):
            section = sections.setdefault(line[1:-1], {})
        elif line and not line.startswith("backrest-checksum="):
            key, _, value = line.partition("=")
            section[key] = value
    return sections


def write_info(file: Path, sections: Sections) -> None:
    objects = (
        f'"{name}":{{' + ",".join(f'"{key}":{value}' for key, value in entries.items()) + "}"
        for name, entries in sections.items()
    )
    checksum = hashlib.sha1(("{" + ",".join(objects) + "}").encode()).hexdigest()
    fresh = file.with_name("fresh")
    with fresh.open("w") as out:
        for name, entries in [*sections.items(), ("backrest", {"backrest-checksum": f'"{checksum}"'})]:
            out.write(f"[{name}]\n")
            out.writelines(f"{key}={value}\n" for key, value in entries.items())
    shutil.chown(fresh, "postgres")
    fresh.rename(file)


def age(repository: Path, stanza: str) -> None:
    began = int(time.time()) - (HOURS + 1) * 3600
    (archive,) = (repository / "archive" / stanza).glob("*-1")
    for number in range(WAL_DIRECTORIES * 256):
        name = segment_name(number)
        if number % 256 == 0:
            shutil.rmtree(archive / name[:16], ignore_errors=True)
            (archive / name[:16]).mkdir()
        file = archive / name[:16] / f"{name}-{'0' * 40}.lz4"
        sparse(file, 1 << 20)
        at = began + min(HOURS * 3600, number * 3600 // SEGMENTS_AN_HOUR)
        os.utime(file, (at, at))
    directory = repository / "backup" / stanza
    sections = read_info(directory / "backup.info")
    old = dict(backups(json.loads(next(iter(sections["backup:current"].values()))), began))
    for label in old:
        (directory / label).mkdir()
        (directory / label / "backup.manifest").touch()
    sections["backup:current"] = old | sections["backup:current"]
    for name in ("backup.info", "backup.info.copy"):
        write_info(directory / name, sections)
