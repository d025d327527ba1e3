"""The `workers values` command."""

import argparse
import os
import shlex
import sys
from collections.abc import Collection, Iterator, Sequence
from pathlib import Path
from urllib.parse import urlsplit

from rabbitmq_workers.cli.inspection import describe_missing, inspect_app, warn
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.loading.lazy_imports import find_unimported
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.telemetry import logs
lazy from rabbitmq_workers.cli.values import bundle, pyproject
lazy from rabbitmq_workers.cli.values.generate import chart_values, dump
lazy from rabbitmq_workers.cli.values.requirements import (
    LOCK_FILES,
    PYPROJECT,
    REQUIREMENTS,
    is_dependency_list,
    lists_packages,
)

INDEX_NOTE = (
    "The pods will install every package from {}. If that index needs a login, set"
    " workerDefaults.packageIndex.existingSecret. To use another index, pass --no-package-index."
)
OR_NO_CODE = "If a custom image already has the code, pass --no-code."

CODE_FOLDER = "/src"
"""Where the chart mounts `workerDefaults.code.files`."""


def values(arguments: argparse.Namespace) -> Exit:
    """Print the chart's values for an app.

    Example: workers values shop:app > shop.yaml

    Run the command in your project's root. It imports the app, but doesn't run the handlers. The
    values contain the app's queues, a RabbitMQ user and your code, so you don't need an image.

    The code consists of your Python files, except for tests, hidden files, virtual environments and
    files that git ignores. To add other files, pass --include. The pods install requirements.txt,
    or else the dependencies in pyproject.toml. The command lists these files on standard error.
    If your project names a package index, the values have its URL, without credentials.

    Keep your own values, such as replicas, in a second file. You can then check whether the saved
    values are up to date: workers values shop:app | diff - shop.yaml
    """
    imports = Imports()
    app = inspect_app(arguments.app)
    imports.lazy = find_unimported(app)
    warn(describe_missing(imports.lazy))

    document = chart_values(app, arguments.app, per_queue=arguments.per_queue)

    # Null removes the code that an upgrade would reuse from the last revision.
    files = None if arguments.no_code else _collect_code(arguments, imports)
    document["workerDefaults"] = {"code": {"files": files}}
    if folders := imports.python_path(files or {}):
        document["workerDefaults"]["env"] = {"PYTHONPATH": ":".join(folders)}

    needs_index = files and REQUIREMENTS in files and not arguments.no_package_index
    if needs_index and (url := pyproject.find_index_url(Path.cwd())):
        document["workerDefaults"]["packageIndex"] = {"url": url}
        print(INDEX_NOTE.format(urlsplit(url).hostname), file=sys.stderr)

    header = bundle.HEADER + _format_options(arguments)
    # Helm reads UTF-8, whatever the terminal's encoding is.
    sys.stdout.buffer.write(f"{header}\n{dump(document)}".encode())
    return Exit.DRAINED


def _format_options(arguments: argparse.Namespace) -> str:
    words = [arguments.app]
    if arguments.per_queue:
        words.append("--per-queue")
    if arguments.no_package_index:
        words.append("--no-package-index")
    if arguments.no_code:
        words.append("--no-code")
    else:
        words += [f"--include={pattern}" for pattern in arguments.include]
    return logs.printable(shlex.join(words))


def _collect_code(arguments: argparse.Namespace, imports: Imports) -> dict[str, str]:
    """Return the current folder's files. Raises ConfigError if the app is not among them."""
    module = arguments.app.partition(":")[0]
    sources = imports.find_sources(module)
    if not sources:
        stem = module.replace(".", "/")
        raise ConfigError(
            f"There is no {stem}.py or {stem}/ in this folder. Run the command in the folder that"
            f" contains your code. {OR_NO_CODE}"
        )

    libraries = imports.libraries()  # Before this command imports more modules itself.
    output = os.fstat(sys.stdout.fileno())
    code = bundle.collect(Path.cwd(), arguments.include, output, imports.files())
    print(*map(logs.printable, code.report()), sep="\n", file=sys.stderr)
    warn(code.warnings)
    warn(imports.find_stale_copy(module, sources))
    if not lists_packages(code.files.get(REQUIREMENTS, "")):
        warn(_find_missed_dependencies(code, libraries))

    if not code.files.keys() & sources:
        raise ConfigError(
            f"{sources[0]} is left out of the code, so the pods couldn't import the app. Check"
            f" whether git ignores the file. {OR_NO_CODE}"
        )
    return code.files


def _find_missed_dependencies(code: bundle.Bundle, libraries: list[str]) -> Iterator[str]:
    """Yield a warning if the app seems to need packages, but pods would install none."""
    lists = sorted(filter(is_dependency_list, {*code.files, *code.left_out}))
    unread = [path for path in lists if path not in (PYPROJECT, REQUIREMENTS, *LOCK_FILES)]
    if Path.cwd().name == "src" and Path("..", PYPROJECT).is_file():
        unread.append(f"../{PYPROJECT}")

    if libraries:
        sign = f"The app imports {', '.join(libraries)}"
    elif unread:
        sign = f"The project has {unread[0]}"
    else:
        return

    yield (
        f"{sign}, but the pods would install no packages. List the packages in {REQUIREMENTS}, or"
        f" under project.dependencies in {PYPROJECT}, and run the command in that file's folder."
    )


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the arguments of `values`."""
    command.add_argument("app", metavar="module:app", help="the App, such as shop:app")
    command.add_argument(
        "--per-queue",
        action="store_true",
        help="give each queue its own Deployment, so that you can scale the queues separately",
    )
    command.add_argument(
        "--no-package-index",
        action="store_true",
        help="leave out the project's package index, because your own values set one",
    )
    code = command.add_mutually_exclusive_group()
    code.add_argument(
        "--include",
        metavar="PATH",
        action="append",
        default=[],
        help="also include this file, folder or pattern, such as 'templates/*.html' (repeatable)",
    )
    code.add_argument(
        "--no-code", action="store_true", help="leave out the code, because a custom image has it"
    )


class Imports:
    """Compares what an app has imported here with what it can import in a pod.

    Create it before importing the app, so that it ignores the app's own changes to `sys.path`:
    the app makes those in a pod too.
    """

    def __init__(self) -> None:
        self._root = Path.cwd()
        self._earlier_modules = set(sys.modules)
        self.lazy: dict[str, Path | None] = {}
        """The files of the libraries that the app will import when it uses them."""

        folders = dict.fromkeys(Path(entry).resolve() for entry in sys.path)
        self._folders = [
            folder.relative_to(self._root)
            for folder in folders
            if folder.is_relative_to(self._root)
        ]

    def find_sources(self, module: str) -> list[str]:
        """Return the files below the current folder that may be this module."""
        stem = module.replace(".", "/")
        names = (f"{stem}.py", f"{stem}/__init__.py")
        files = [folder / name for folder in self._folders for name in names]
        return [file.as_posix() for file in files if file.is_file() and not _is_installed(file)]

    def python_path(self, shipped: Collection[str]) -> list[str]:
        """Return the folders that a pod's PYTHONPATH needs, such as /src/src."""
        used = {folder for path in shipped if path.endswith(".py") for folder in Path(path).parents}
        return [
            f"{CODE_FOLDER}/{folder.as_posix()}"
            for folder in self._folders
            if folder.name and folder in used and not self._is_package(folder)
        ]

    def files(self) -> set[Path]:
        """Return the files of the app's modules, both as imported and with links followed."""
        files = self._modules().values()
        return {file.absolute() for file in files} | {file.resolve() for file in files}

    def libraries(self) -> list[str]:
        """Return the installed packages that the app has imported, and a pod doesn't have."""
        installed = [name for name, file in self._modules().items() if _is_installed(file)]
        packages = {name.partition(".")[0] for name in installed}
        # The workers' own dependencies were all imported before the app.
        return sorted(name for name in packages - self._earlier_modules if not name.startswith("_"))

    def find_stale_copy(self, module: str, sources: Sequence[str]) -> Iterator[str]:
        """Yield a warning if the module came from an installed copy, as after `pip install .`."""
        if _is_installed(_file(module)):
            yield (
                f"These values describe the installed copy of {module}, but the pods would run"
                f" {sources[0]}. Reinstall your project with `pip install --editable .`, and run"
                " this command again."
            )

    def _modules(self) -> dict[str, Path]:
        """Return the file of each module that the app imports, at once or lazily."""
        imported = {name: _file(name) for name in sys.modules.keys() - self._earlier_modules}
        return imported | {name: file for name, file in self.lazy.items() if file}

    def _is_package(self, folder: Path) -> bool:
        """Return True if the app imports the folder itself as a package, as in `import src.models`.

        It then stays off PYTHONPATH, where a file such as src/email.py would shadow a library.
        """
        locations = getattr(sys.modules.get(folder.name), "__path__", [])
        return str(self._root / folder) in locations


def _file(module: str) -> Path:
    return Path(str(getattr(sys.modules.get(module), "__file__", "")))


def _is_installed(file: Path) -> bool:
    return any(folder in file.parts for folder in loader.LIBRARIES)
