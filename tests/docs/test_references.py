"""The commands, options and variables in the docs exist, and so do the pages that code links to."""

import re
from functools import cache
from pathlib import Path

import pytest
import yaml

import rabbitmq_workers.testing
from chartproof import Chart, render
from scripts import api_page, command_pages
from scripts.command_pages import PROGRAMS
from tests.docs.conftest import REPOSITORY
from tests.support.commands import inline_code, shell_lines
from tests.support.guide import headings_by_anchor, read_page, section

PATTERNS = ("README.md", "CONTRIBUTING.md", "*/README.md", "apps/examples/**/*.md", "docs/**/*.md")
PAGES = sorted(
    {
        path
        for pattern in PATTERNS
        for path in REPOSITORY.glob(pattern)
        # Hidden folders are caches.
        if not path.parent.name.startswith(".")
    }
)
SOURCES = {".py", ".sh", ".tpl", ".txt", ".yaml", ".yml", ".json", ".gotmpl"}
# For example: workers dead redrive orders --cause ValueError
CALL = re.compile(rf"(?:^|(?<!from) )({'|'.join(PROGRAMS)}) (dead [a-z]+|[a-z]+)\b([^|&]*)")
GNU_ONLY = re.compile(r"\b(sed -i |base64 -w|date -d|grep -P|stat -c)")
INSTALLER = "chart/charts/runtime/installer"
LIBRARY = "apps/rabbitmq_workers"


def page_name(path: Path) -> str:
    return str(path.relative_to(REPOSITORY))


@cache
def help_text(program: str, command: str) -> str:
    """Return a command's help, which is empty if there is no such command."""
    return command_pages.help_text(f"{program} {command}")


@pytest.mark.parametrize("program", PROGRAMS)
def test_command_page_matches_make_docs_apart_from_line_breaks(program: str) -> None:
    # Each version of argparse wraps and aligns the same words in its own way.
    committed = read_page(f"reference/{program}.md")
    assert committed.split() == command_pages.page(program).split(), "run: make docs"


def test_api_page_matches_make_docs() -> None:
    assert read_page("reference/api.md") == api_page.page(), "run: make docs"


def anchors_of_attributes(page: str) -> list[str]:
    return re.findall(r'^- <a id="(\w+)">', page, re.M)


def test_api_page_has_a_heading_for_each_public_name_and_an_anchor_for_each_link() -> None:
    page = read_page("reference/api.md")
    names = {*rabbitmq_workers.__all__, *rabbitmq_workers.testing.__all__}
    anchors = {*headings_by_anchor(page), *anchors_of_attributes(page)}

    assert names <= set(re.findall(r"^### `(\w+)`$", page, re.M))
    assert set(re.findall(r"\]\(#(.*?)\)", page)) <= anchors


def test_api_page_links_to_no_anchor_that_two_entries_share() -> None:
    page = read_page("reference/api.md")
    headings = re.findall(r"^##.*", page, re.M)
    anchors = [anchor for heading in headings for anchor in headings_by_anchor(heading)]
    anchors += anchors_of_attributes(page)

    linked = re.findall(r"\]\(#(.*?)\)", page)

    assert [anchor for anchor in linked if anchors.count(anchor) > 1] == []


@pytest.mark.parametrize(
    "text",
    [
        "See [`Payload`](#payload)",
        "before [`publish`](#memorybrokerpublish)",
        "**Types:** [`SendOptions`](#sendoptions)",
        "\n- `exchange`: ",
        "\nasync send_async(",
        "\nsend(",
        "`attempts` ([`list[Attempt]`](#attempt)): ",
    ],
)
def test_api_page_links_names_but_not_parameters_and_marks_async_functions(text: str) -> None:
    assert text in read_page("reference/api.md")


@pytest.mark.parametrize("command", ["chartproof publish", "workers tick", "workers dead purge"])
def test_command_page_reaches_the_last_subcommand(command: str) -> None:
    assert f"\n## {command}\n" in command_pages.page(command.split()[0])


def test_command_page_links_to_what_it_has_shown_and_keeps_what_differs() -> None:
    text = section(command_pages.page("workers"), "workers produce")
    shown, notes = text.rsplit("```", 1)

    assert "The queue to publish to. Required." in shown  # `workers run` has another MQ_QUEUE.
    assert "MQ_LOG_LEVEL" not in shown
    assert "`MQ_LOG_LEVEL`" in notes
    assert "The exit codes are those of [`workers run`](#workers-run)." in notes


def test_command_page_describes_an_option_once_and_keeps_a_choice_in_the_usage() -> None:
    page = command_pages.page("workers")
    shown, notes = section(page, "workers dead redrive").rsplit("```", 1)

    assert "usage: workers dead redrive [OPTIONS] QUEUE\n" in shown
    assert "--to QUEUE" in shown
    assert "--exact" not in shown
    assert "`--exact`" in notes
    assert "[OPTIONS] [--include PATH | --no-code] module:app" in section(page, "workers values")


@pytest.mark.parametrize("path", PAGES, ids=page_name)
def test_commands_and_their_options_exist(path: Path) -> None:
    page = path.read_text("utf-8")
    makefile = (REPOSITORY / "Makefile").read_text("utf-8")

    for line in (*inline_code(page), *shell_lines(page)):
        for program, command, arguments in CALL.findall(line):
            usage = help_text(program, command)
            assert usage, line
            for option in re.findall(r" (--[a-z-]+)", arguments):
                assert option in usage, line
        for target in re.findall(r"^make (?:--[a-z-]+ )*([a-z-]+)", line):
            assert f"\n{target}:" in makefile, line


def test_no_command_uses_an_option_that_a_mac_lacks() -> None:
    lines = [line for path in PAGES for line in shell_lines(path.read_text("utf-8"))]
    assert list(filter(GNU_ONLY.search, lines)) == []


@pytest.mark.parametrize("path", PAGES, ids=page_name)
def test_worker_variables_exist(path: Path) -> None:
    known = "".join(help_text("workers", command) for command in ("run", "produce"))
    named = set(re.findall(r"\bMQ_[A-Z_]*[A-Z]\b", path.read_text("utf-8")))

    unknown = {name for name in named if not re.search(rf"{name}\b", known)}

    assert not unknown


def links_in_the_code() -> list[str]:
    """Return the pages of docs/ that the chart, the commands and the workflows name."""
    folders = (REPOSITORY / name for name in ("chart", "apps", "tools", ".github"))
    files = (path for folder in folders for path in folder.rglob("*") if path.suffix in SOURCES)
    text = "\n".join(path.read_text("utf-8") for path in files)
    return sorted(set(re.findall(r"docs/([\w/-]+\.md(?:#[\w-]+)?)", text)))


@pytest.mark.parametrize("link", links_in_the_code())
def test_link_in_the_code_leads_to_a_page_and_its_heading(link: str) -> None:
    name, _, anchor = link.partition("#")

    page = read_page(name)

    assert not anchor or anchor in headings_by_anchor(page)


def guide_examples() -> list[str]:
    """Return the values that the README and the guides to the chart show."""
    names = ("resources", "secrets", "queues", "code", "broker")
    text = "".join(read_page(f"guides/chart/{name}.md") for name in names)
    text += read_page("operations/monitoring.md") + read_page("../README.md")
    text += read_page("operations/troubleshooting.md")
    text = text.replace(section(text, "Test the generated values"), "")  # chartproof's settings
    return re.findall(r"^```yaml\n(.*?)^```$", text, re.M | re.S)


@pytest.mark.parametrize("values", guide_examples(), ids=lambda text: "".join(text.split()[:2]))
def test_example_values_render(chart: Chart, values: str) -> None:
    assert render(chart, yaml.safe_load(values)).manifests


@pytest.mark.parametrize(
    ("module", "quote"),
    [
        (f"{INSTALLER}/install.py", "cannot reach the package index"),
        (f"{INSTALLER}/install.py", "installed in"),
        (f"{INSTALLER}/install.py", "pip was killed"),
        (f"{INSTALLER}/wait_for_broker.py", "waiting for"),
        (f"{LIBRARY}/amqp/failures.py", "Can't reach the broker"),
        (f"{LIBRARY}/amqp/failures.py", "refused the credentials (ACCESS_REFUSED)"),
        (f"{LIBRARY}/runtime/loader.py", "Its import raised"),
        (f"{LIBRARY}/amqp/publisher.py", "No queue is bound to the exchange"),
        ("chart/charts/runtime/admin/commands/queues.py", "has a producer but no consumer"),
        ("chart/charts/runtime/broker/preflight.sh", "upgrade refused; the brokers are unchanged"),
        ("chart/charts/runtime/templates/checks/_volumes.tpl", "but the volumes were created with"),
    ],
)
def test_troubleshooting_quotes_a_message_that_the_code_still_has(module: str, quote: str) -> None:
    assert quote in read_page("operations/troubleshooting.md")
    assert quote in (REPOSITORY / module).read_text("utf-8")
