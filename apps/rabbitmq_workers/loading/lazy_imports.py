"""Follows an app's lazy imports, because a module that isn't imported registers no handlers.

Making them eager would fail: a module with handlers imports the app, whose module imports it in
turn. So they are imported once the app has loaded. Other people's packages stay lazy.
"""

import sys
from collections.abc import Iterator
from functools import cache, cached_property
from importlib import import_module
from importlib.util import find_spec
from itertools import accumulate
from pathlib import Path
from types import LazyImportType, ModuleType

from rabbitmq_workers.app import App
from rabbitmq_workers.runtime import loader

NEVER_OWN = sys.stdlib_module_names | {"rabbitmq_workers"}


def import_own_modules(app: App, variable: str = "", spec: str = "the app") -> None:
    """Import the project's own modules that were imported lazily. Raises ConfigError.

    A missing module is skipped, since it may be optional. `variable` and `spec` are for errors.
    """
    project = _Project(app)
    seen: set[str] = set()
    while names := _pending_names() - seen:  # These modules may have lazy imports too.
        seen |= names
        for name in sorted(names):
            module, file = _locate(name)
            if file and project.owns(file):
                why = f"The lazy import of {name} runs at the start, as it may add handlers. "
                with loader.importing(variable, spec, module, why):
                    _import(module, name)


def find_unimported(app: App) -> dict[str, Path | None]:
    """Return the lazy imports of the project that `import_own_modules` has left.

    Each is a library with its file, or a missing module or name with None.
    """
    names = sorted(_pending_names())
    if not names:
        return {}

    project = _Project(app)
    wanted = {
        repr(value).split("'")[1].partition(".")[0]  # Only its repr has a lazy import's name.
        for file, values in _loaded_modules()
        for value in values
        if type(value) is LazyImportType and project.owns(Path(file))
    }

    unimported: dict[str, Path | None] = {}
    for name in names:
        module, file = _locate(name)
        if file and project.owns(file):
            if missing := _import(module, name):
                unimported[missing] = None
        elif name.partition(".")[0] in wanted and module not in sys.modules:
            unimported[module] = file
    return unimported


def _pending_names() -> set[str]:
    """Return the modules and names that wait for their import, except Python's and ours."""
    names = sys.lazy_modules.copy()
    return {name for name in names if name.partition(".")[0] not in NEVER_OWN}


def _locate(name: str) -> tuple[str, Path | None]:
    """Return the first module in a dotted name that has code, and its file, without running it.

    The project and a library may share a namespace package, so that doesn't tell whose name it is.
    """
    for module in accumulate(name.split("."), "{}.{}".format):
        try:
            spec = find_spec(module)
        except ImportError, ValueError:  # Such as a mock in `sys.modules`.
            spec = None

        if spec is None:
            return module, None
        if spec.origin:
            return module, Path(spec.origin)
    return name, Path()


def _import(outermost: str, name: str) -> str | None:
    """Import the modules in a name such as `shop.mail.welcome`. Return the part that is missing."""
    module = import_module(outermost)
    for child in name.removeprefix(outermost).split(".")[1:]:
        inner = f"{module.__name__}.{child}"
        if not (hasattr(module, "__path__") and find_spec(inner)):
            return None if child in vars(module) or hasattr(module, child) else inner

        # Importing the submodule would replace a function of the same name in its package.
        if hasattr(module, child) and inner not in sys.modules:
            break
        module = import_module(inner)
    return None


class _Project:
    """The code that isn't installed, and the distribution of the app if that is installed.

    A distribution may have several top-level modules, such as `shop` and `mail`. Only its RECORD
    tells them from a library's.
    """

    def __init__(self, app: App) -> None:
        self._app = app

    def owns(self, file: Path) -> bool:
        """Return whether a module's file belongs to the project."""
        if not file.is_absolute() or str(file).startswith(loader.INTERNAL_PATHS):
            return False

        if folder := _find_installation(file.parent):
            return any(
                _find_record(folder, file) == _find_record(folder, other)
                for other in self._files_with_app
                if other.is_relative_to(folder)
            )
        return not file.is_relative_to(loader.STANDARD_LIBRARY)

    @cached_property
    def _files_with_app(self) -> list[Path]:
        modules = _loaded_modules()
        return [Path(file) for file, values in modules if id(self._app) in map(id, values)]


def _loaded_modules() -> Iterator[tuple[str, list[object]]]:
    """Yield each module's file and global values, and resolve nothing that is lazy."""
    for module in list(sys.modules.values()):
        if type(module) is ModuleType and (file := vars(module).get("__file__")):
            yield file, list(vars(module).values())


@cache
def _find_installation(folder: Path) -> Path | None:
    """Return the site-packages, or the target of `pip install --target`, that holds a folder."""
    for parent in (folder, *folder.parents):
        if parent.name in loader.LIBRARIES:
            return parent
        if str(parent) in sys.path and any(parent.glob("*.dist-info")):
            return parent
    return None


def _find_record(folder: Path, file: Path) -> Path | None:
    """Return the RECORD of the distribution that has installed a file, if there is one."""
    entry = f"\n{file.relative_to(folder).as_posix()},"
    return next((path for path, text in _read_records(folder).items() if entry in text), None)


@cache
def _read_records(folder: Path) -> dict[Path, str]:
    # importlib.metadata would parse every line, and delay the start by up to a second.
    records = folder.glob("*.dist-info/RECORD")
    return {path: "\n" + path.read_text("utf-8", "replace") for path in records}
