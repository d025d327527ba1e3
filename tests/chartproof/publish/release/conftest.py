"""A repository whose chart can be released."""

import shutil
import subprocess
from pathlib import Path

import pytest

from chartproof.publish.release import gates
from tests.support.clones import commit, git
from tests.support.command_line import CHARTPROOF

CHANGELOG = "# Changelog\n\n## [Unreleased]\n\n### Added\n\n- A `key`.\n"
FILES = {
    ".gitignore": "__pycache__/\n.pytest_cache/\n",
    "CHANGELOG.md": CHANGELOG,
    "chart/Chart.yaml": "apiVersion: v2\nname: odd # a name\nversion: 1.0.0\n",
    "chart/values.yaml": "# -- What is kept\nkey: one\n",
    "chart/templates/configmap.yaml": """\
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-odd
  labels:
    helm.sh/chart: odd-{{ .Chart.Version }}
data:
  key: {{ .Values.key | quote }}
""",
    "chart/ci/given-values.yaml": "key: two\n",
}


def write(file: Path, text: str) -> None:
    """Write a file, and make its folder."""
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)


@pytest.fixture(scope="session")
def prepared(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Provide a folder with `origin` and a clone whose docs and snapshots are up to date."""
    folder = tmp_path_factory.mktemp("prepared")
    root = folder / "clone"
    for name, text in FILES.items():
        write(root / name, text)
    for words in (["docs", "chart"], ["test", "chart", "--update"]):
        subprocess.run([CHARTPROOF, *words], cwd=root, check=True, capture_output=True)
    commit(root, "Begin")
    git(folder, "clone", "--quiet", "--bare", "clone", "origin")
    git(root, "remote", "add", "origin", "../origin")
    return folder


@pytest.fixture
def root(prepared: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Change into a copy of the clone."""
    shutil.copytree(prepared, tmp_path, dirs_exist_ok=True)
    monkeypatch.chdir(tmp_path / "clone")
    return tmp_path / "clone"


@pytest.fixture
def _open_gates(monkeypatch: pytest.MonkeyPatch) -> None:
    """Skip the release gates' commands."""
    monkeypatch.setattr(gates, "commands", lambda *_, **__: {})
