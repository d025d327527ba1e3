"""A Griffe extension that shows an option on the API page as `retries: int = 10`.

In the source, an option's default is hidden in `Annotated[int, Field(default=10, ge=-1)]`.
"""

from __future__ import annotations

from typing import Any, get_type_hints

import griffe

from rabbitmq_workers import options
from rabbitmq_workers.payloads import type_name


class PlainOptions(griffe.Extension):
    """Replaces each option's annotation with its plain type and its default."""

    def on_class_members(self, *, cls: griffe.Class, **_others: Any) -> None:
        """Rewrite the attributes of a class of options."""
        if cls.module.path != options.__name__:
            return

        types = get_type_hints(options.QueueOptions)
        defaults: dict[str, object] = dict(options.resolve({}, {}, {}))
        for name, attribute in cls.attributes.items():
            attribute.annotation = type_name(types[name])
            attribute.value = repr(defaults[name]) if name in defaults else None
