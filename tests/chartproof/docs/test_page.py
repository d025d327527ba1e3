"""Tables go between their marks, and nothing else of a page changes."""

import re
from pathlib import Path

import pytest

from chartproof.docs.page import BEGIN, END, add_markers, fill_tables
from chartproof.docs.read import read
from chartproof.errors import InputError

FILE = Path("README.md")
READ = read("# -- Pods\nreplicas: 1\nimage:\n  # -- Tag\n  tag: ''\n  # -- Name\n  name: a\n")
ROW = '| <a id="values.replicas"></a>`replicas` | int | `1` | Pods |'


def keys(page: str) -> list[str]:
    """Return the keys that a page shows, in their order."""
    return re.findall(r"</a>`(.*?)`", fill_tables(page, FILE, READ)[0])


def test_table_replaces_the_text_between_markers() -> None:
    page = f"# Shop\n\nbefore\n{BEGIN}\nold | table\n{END}\nafter\n"
    made, _ = fill_tables(page, FILE, READ)
    assert made.startswith(f"# Shop\n\nbefore\n{BEGIN}\n\n| Key |")
    assert made.endswith(f"| Name |\n\n{END}\nafter\n")
    assert ROW in made
    assert "old" not in made
    assert fill_tables(made, FILE, READ) == (made, [])


def test_marker_selects_its_paths_and_plain_marker_gets_the_rest() -> None:
    page = f"{BEGIN}\n{END}\n<!-- chartproof:values image.tag, image.name -->\n{END}\n"
    assert keys(page) == ["replicas", "image.tag", "image.name"]
    below = f"<!-- chartproof:values image -->\n{END}\n"
    assert keys(below) == ["image.tag", "image.name"]
    assert [value.name for value in fill_tables(below, FILE, READ)[1]] == ["replicas"]
    assert fill_tables(page, FILE, READ)[1] == []


def test_section_headings_nest_under_the_preceding_heading() -> None:
    found = read("# -- Pods\n# @section -- Size\nreplicas: 1\n")
    assert "\n#### Size\n" in fill_tables(f"### Values\n{BEGIN}\n{END}\n", FILE, found)[0]
    assert "\n###### Size\n" in fill_tables(f"###### Values\n{BEGIN}\n{END}\n", FILE, found)[0]


def test_markers_in_code_blocks_are_ignored() -> None:
    page = f"```markdown\n{BEGIN}\n{END}\n```\n\n{BEGIN}\n{END}\n"
    made, _ = fill_tables(page, FILE, READ)
    assert made.startswith(f"```markdown\n{BEGIN}\n{END}\n```\n")
    assert made.count(ROW) == 1


def test_line_endings_are_preserved() -> None:
    made, _ = fill_tables(f"# Shop\r\n{BEGIN}\r\n{END}\r\n", FILE, READ)
    assert made.count("\n") == made.count("\r\n") > 5


def test_form_feed_is_not_a_line_ending(tmp_path: Path) -> None:
    page = f"a\x0cb\u2028c\x85d\n{BEGIN}\n{END}\n"
    assert fill_tables(page, tmp_path, READ)[0].startswith("a\x0cb\u2028c\x85d\n")


def test_markers_are_appended_to_a_page_without_any() -> None:
    assert add_markers("", FILE, "# shop") == f"# shop\n\n## Values\n\n{BEGIN}\n{END}\n"
    assert add_markers("# A\n\ntext\n", FILE, "# shop").startswith("# A\n\ntext\n\n## Values\n\n")
    marked = f"# A\n{BEGIN}\n{END}\n"
    assert add_markers(marked, FILE, "# shop") == marked


def test_table_of_another_tool_is_not_duplicated() -> None:
    with pytest.raises(InputError) as refused:
        add_markers("# A\n\n## Parameters\n\n| Name |\n", FILE, "# shop")
    assert str(refused.value) == (
        "README.md:3: found '## Parameters', but no table markers;"
        f" put {BEGIN} above the table and {END} below it"
    )


@pytest.mark.parametrize(
    ("page", "message"),
    [
        (f"a\n{BEGIN}\n", f"README.md:2: this table has no end, expected {END} below it"),
        (f"{END}\n", f"README.md:1: found {END}, expected {BEGIN} before it"),
        (f"{BEGIN}\n{BEGIN}\n{END}\n", f"README.md:2: found {BEGIN}, expected {END} before it"),
        (
            "<!-- chartproof:vales -->\n",
            f"README.md:1: found <!-- chartproof:vales -->, expected {BEGIN} or {END}",
        ),
        (
            f"<!-- chartproof:values imag -->\n{END}\n",
            "README.md:1: there is no value imag; did you mean image?",
        ),
    ],
)
def test_invalid_markers_are_reported_by_line(page: str, message: str) -> None:
    with pytest.raises(InputError) as refused:
        fill_tables(page, FILE, READ)
    assert str(refused.value) == message
