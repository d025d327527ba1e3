"""Generates docs/reference/api.md from the workers' docstrings with griffe2md, for `make docs`."""

import re
from functools import partial
from pathlib import Path
from typing import Any, get_type_hints

import griffe
import griffe2md
from jinja2 import ChoiceLoader, Environment, FileSystemLoader, PackageLoader

from rabbitmq_workers import options
from rabbitmq_workers.payloads.type_hints import type_name
from scripts.api_links import link_names

ROOT = Path(__file__).parents[2]
PAGE = ROOT / "docs/reference/api.md"
TEMPLATES = Path(__file__).with_name("api_templates")
"""The page's outline, and the templates that replace or add to griffe2md's."""

CONFIG: Any = {
    "heading_level": 3,
    "inherited_members": False,
    "members_order": "source",
    "show_bases": False,
    "show_if_no_docstring": False,
    "show_object_full_path": False,
    "show_root_full_path": False,
    "show_root_members_full_path": False,
    "show_signature_annotations": True,
    "summary": False,
}

LIFESPAN = "[Start and stop](../guides/workers/handlers.md#start-and-stop)"
PUBLISHING = "[Publish messages](../guides/workers/publishing.md)"
TESTING = "[Test handlers](../guides/workers/testing.md)"
GUIDES = {
    "app.App": "[Write your first worker](../getting-started/first-worker.md#2-write-the-service)",
    "app.App.task": "[Tasks](../guides/workers/tasks.md)",
    "app.App.consumer": "[Handlers](../guides/workers/handlers.md)",
    "app.App.periodic": "[Run on a schedule](../guides/workers/periodic.md)",
    "errors.Reject": "[From pika](../guides/workers/from-pika.md)",
    "errors.Retry": "[Retries and dead letters](../guides/workers/retries.md)",
    "handlers.signatures.Lifespan": LIFESPAN,
    "handlers.signatures.MessageContext": "[Use Django](../guides/workers/django.md)",
    "publishing.Publisher.publish": PUBLISHING,
    "publishing.Publisher.publish_many": PUBLISHING,
    "publishing.Publisher.publish_async": PUBLISHING,
    "publishing.Publisher.publish_many_async": "[Tasks](../guides/workers/tasks.md)",
    "message.Publishing": "[Run a batch](../guides/workers/batches.md)",
    "testing.broker.MemoryBroker": TESTING,
    "testing.broker.MemoryBroker.advance": TESTING,
    "testing.broker.MemoryBroker.trigger": "[Run on a schedule](../guides/workers/periodic.md)",
    "testing.broker.MemoryBroker.produce": "[Run a batch](../guides/workers/batches.md#test-it)",
}
"""The objects whose docstring has nearly the same example as a guide, and a link to that guide."""


def main() -> None:
    """Write the page."""
    PAGE.write_text(page(), "utf-8")


def page() -> str:
    """Make the text of the page."""
    package = griffe.load(
        "rabbitmq_workers",
        search_paths=[ROOT / "apps"],
        docstring_parser="google",
        extensions=griffe.load_extensions(PlainAttributes(), ExamplesInGuides(), FieldsOnce()),
    )
    loader = ChoiceLoader([FileSystemLoader(TEMPLATES), PackageLoader("griffe2md")])
    environment = griffe2md.prepare_env(Environment(loader=loader))  # noqa: S701 (not HTML)

    outline = environment.get_template("api.md.jinja")
    text = outline.render(document=partial(_document, environment, package))
    return re.sub(r"\n{3,}", "\n\n", link_names(text)).strip() + "\n"


def _document(
    environment: Environment, package: griffe.Object | griffe.Alias, name: str, **config: Any
) -> str:
    """Return the Markdown for one of the package's objects. `config` has griffe2md's options."""
    member = package[name]
    template = environment.get_template(f"{member.kind.name.lower()}.md.jinja")
    return template.render(griffe2md.prepare_context(member, CONFIG | config), member=member)


class PlainAttributes(griffe.Extension):
    """Shows each attribute as a user sees it, such as `retries: int = 10`."""

    def on_class_members(self, *, cls: griffe.Class, **_others: Any) -> None:
        """Unwrap an option's type and default from `Annotated[int, Field(default=10, ge=-1)]`."""
        if cls.module.path != options.__name__:
            return

        types = get_type_hints(options.QueueOptions)
        defaults: dict[str, object] = dict(options.resolve({}, {}, {}))
        for name, attribute in cls.attributes.items():
            attribute.annotation = type_name(types[name])
            attribute.value = repr(defaults[name]) if name in defaults else None

    def on_attribute_instance(self, *, attr: griffe.Attribute, **_others: Any) -> None:
        """Hide a value that is no plain default: what `__init__` assigns, or our internals."""
        is_internal = re.search(r"\b_[A-Z]|^field\(", str(attr.value))
        if attr.labels == {"instance-attribute"} or is_internal:
            attr.value = None

    def on_type_alias_instance(self, *, type_alias: griffe.TypeAlias, **_others: Any) -> None:
        """Hide a value that names our internals."""
        if re.search(r"\b_[A-Z]", str(type_alias.value)):
            type_alias.value = None


class ExamplesInGuides(griffe.Extension):
    """Links to a guide in place of a docstring's example, which is there for your editor."""

    def on_package(self, *, pkg: griffe.Module, **_others: Any) -> None:
        """Replace the examples of the objects in `GUIDES`. An example ends its docstring."""
        for name, link in GUIDES.items():
            docstring = pkg[name].docstring
            text, _example = docstring.value.split("\nExample:\n")
            docstring.value = f"{text}\nFor an example, see {link}."


class FieldsOnce(griffe.Extension):
    """Leaves out the parameters of `Message`, which the page describes as its attributes."""

    def on_package(self, *, pkg: griffe.Module, **_others: Any) -> None:
        """Remove the docstring's section `Args`."""
        docstring = pkg["Message"].docstring
        docstring.value = re.sub(r"\nArgs:\n(?: .*\n)+", "", docstring.value)


if __name__ == "__main__":
    main()
