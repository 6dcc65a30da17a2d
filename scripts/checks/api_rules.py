"""Which entries of japicmp's XML report break the public API."""

from collections.abc import Iterator
from xml.etree.ElementTree import Element


def visible_classes(report: Element, side: str) -> dict[str, Element]:
    """The classes that users can name. A public class nested in a package-private one is not among them."""
    public = {
        each.attrib["fullyQualifiedName"]: each
        for each in report.iterfind("classes/class")
        if any(modifier.get(side) in ("PUBLIC", "PROTECTED") for modifier in each.iterfind("modifiers/modifier"))
    }

    def visible(name: str) -> bool:
        outer = name.rpartition("$")[0]
        return name in public and ".internal." not in name and (not outer or visible(outer))

    return {name: each for name, each in public.items() if visible(name)}


def released_classes(report: Element) -> dict[str, Element]:
    return visible_classes(report, "oldValue")


def new_classes(report: Element) -> list[str]:
    """Top-level classes that were added or made public."""
    added = visible_classes(report, "newValue").keys() - released_classes(report).keys()
    return sorted(name for name in added if "$" not in name)


def incompatible_changes(report: Element) -> Iterator[str]:
    """Changes after which a user's code no longer links or compiles."""
    for name, released in released_classes(report).items():
        for part in [released] if released.get("changeStatus") == "REMOVED" else released.iter():
            for change in part.iterfind("compatibilityChanges/compatibilityChange"):
                if "false" in (change.get("binaryCompatible"), change.get("sourceCompatible")):
                    yield f"{name}{member(part)}: {change.get('type')}"


def member(part: Element) -> str:
    parameters = ", ".join(each.attrib["type"].rpartition(".")[2] for each in part.iterfind("parameters/parameter"))
    return {
        "constructor": f"({parameters})",
        "method": f".{part.get('name')}({parameters})",
        "field": f".{part.get('name')}",
    }.get(part.tag, "")
