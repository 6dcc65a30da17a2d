"""The outages of a comparison as a bar chart in SVG: medians, with their ranges. Pure."""

from collections.abc import Mapping, Sequence
from html import escape

from loaded.report import Figure, Row

WIDTH, LABELS, BARS, LINE = 760, 230, 400, 18
OURS, THEIRS = "#2a6fb0", "#9aa3ab"


def bar(y: int, title: str, value: Figure, longest: float, color: str) -> list[str]:
    """A timeout has no length, so it is only named."""

    def x(seconds: float) -> float:
        return round(LABELS + BARS * seconds / longest, 1)

    parts = [f'<text x="{LABELS - 8}" y="{y}" text-anchor="end">{escape(title)}</text>']
    if value.median is None or value.low is None:
        return [*parts, f'<text x="{LABELS}" y="{y}">timeout</text>']
    end = x(value.high if value.high is not None else longest)
    words = f"{value.median:.2f} s" + (" (a run timed out)" if value.high is None else "")
    return [
        *parts,
        f'<rect x="{LABELS}" y="{y - 11}" width="{x(value.median) - LABELS:.1f}" height="13" fill="{color}"/>',
        f'<path d="M{x(value.low)} {y - 4.5}H{end}" stroke="#222"/>',
        f'<text x="{end + 6:.1f}" y="{y}">{words}</text>',
    ]


def chart(rows: Sequence[Row], titles: Mapping[str, str]) -> str:
    """One group of bars for each row, all on one scale that begins at 0."""
    values = [each for row in rows for value in row.figures.values() for each in (value.median, value.high) if each]
    longest = max(values, default=1.0)
    parts, y = [], 0
    for row in rows:
        y += LINE + 8
        parts.append(f'<text x="10" y="{y}" font-weight="bold">{escape(row.title)}</text>')
        for system in (each for each in titles if each in row.figures):
            y += LINE
            color = OURS if system.startswith("matriarch") else THEIRS
            parts += bar(y, titles[system], row.figures[system], longest, color)
    size = f'width="{WIDTH}" height="{y + LINE}"'
    head = f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" font-size="12" fill="#222">'
    return "\n".join([head, f'<rect {size} fill="#fff"/>', *parts, "</svg>"])
