"""The package has no import circles."""

from pathlib import Path

import pytest

import rabbitmq_workers
from tests.support.imports import find_circle, read_imports


def test_no_modules_or_folders_import_each_other_in_a_circle() -> None:
    assert find_circle(read_imports(Path(rabbitmq_workers.__file__).parent)) == []


@pytest.mark.parametrize(
    "sources",
    [
        {"a.py": "import shop.b", "b.py": "if TYPE_CHECKING:\n    from shop.a import A"},
        {"a.py": "from shop import b", "b.py": "def later():\n    from . import a"},
        {"a/x.py": "import shop.b.x", "a/y.py": "", "b/x.py": "", "b/y.py": "import shop.a.y"},
    ],
    ids=["for types only", "in a function", "between folders"],
)
def test_hidden_circle_is_found(tmp_path: Path, sources: dict[str, str]) -> None:
    for name, source in sources.items():
        file = tmp_path / "shop" / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(source)

    assert set(find_circle(read_imports(tmp_path / "shop"))) == {"shop.a", "shop.b"}
