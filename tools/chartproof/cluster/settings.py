"""The `prove` and `up` sections of chartproof.yaml."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Self

from chartproof.chart.config import FILE
from chartproof.chart.config.file import sections
from chartproof.errors import InputError

# If chartproof runs from a clone, the user already runs that clone's code.
_BUNDLED_CHART = Path(__file__).resolve().parents[3] / "chart"


@dataclass(frozen=True)
class Settings:
    """What a chart needs from `up`; see docs/engines.md."""

    prove: str
    """A shell command, or "" for none."""
    values: Mapping[str, Any]
    images: Mapping[str, Path]
    """Build contexts, by the dotted path of the image's values."""
    entrypoint: str
    env: Mapping[str, str]

    @classmethod
    def read(cls, chart: Path) -> Self:
        """Read the settings in a chart's folder. Raises InputError with file and line."""
        found = sections(chart)
        up = found["up"].fields(("values", "images", "processes")) if "up" in found else {}
        local = up["processes"].fields(("entrypoint", "env")) if "processes" in up else {}
        values = up["values"].entries() if "values" in up else {}
        images = up["images"].entries() if "images" in up else {}
        env = local["env"].entries() if "env" in local else {}
        return cls(
            prove=found["prove"].word() if "prove" in found else "",
            values={key: node.value for key, node in values.items()},
            images={path: (chart / node.word()).resolve() for path, node in images.items()},
            entrypoint=local["entrypoint"].word() if "entrypoint" in local else "",
            env={name: node.word() for name, node in env.items()},
        )


def allowed_settings(chart: Path, trust: bool | None) -> Settings:
    """Read a chart's settings; if `trust` is False, drop those that run code on this machine.

    Raises InputError if there are any and `trust` is None.
    """
    settings = Settings.read(chart)
    if trust is False:
        return replace(settings, prove="", images={})
    actions = [f"builds {context}" for context in settings.images.values()]
    if settings.prove:
        actions.append(f"runs {settings.prove!r}")
    if actions and not trust and chart.resolve() != _BUNDLED_CHART:
        raise InputError(
            f"{chart / FILE}: this chart {' and '.join(actions)} on your machine;"
            " pass --trust to allow that, or --no-trust to skip it"
        )
    return settings
