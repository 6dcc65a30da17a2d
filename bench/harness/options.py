"""Command-line options that the benchmark and the soak test share."""

import argparse
from collections.abc import Callable
from pathlib import Path

from compare import HOME


def at_least(minimum: int) -> Callable[[str], int]:
    def parse(text: str) -> int:
        if not text.isdecimal() or int(text) < minimum:
            raise argparse.ArgumentTypeError(f"expected an integer of at least {minimum}, got {text}")
        return int(text)

    return parse


def new_parser(program: str, description: str, examples: str, scale: int) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        program, description=description, epilog=examples, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("--scale", type=at_least(1), default=scale, metavar="N", help=f"pgbench scale, 15 MB each (default {scale})")
    add("--clients", type=at_least(1), default=16, metavar="N", help="pgbench clients (default 16)")
    add(
        "--product",
        type=lambda text: Path(text).resolve(),
        default=HOME,
        metavar="PATH",
        help="the jar or checkout to test (default: this checkout); the run uses a copy, so rebuilding is safe",
    )
    return parser
