"""Imports user functions and explains their errors."""

import _thread
import annotationlib
import difflib
import importlib
import inspect
import pkgutil
import platform
import sys
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from types import FrameType, ModuleType, TracebackType
from typing import Any

from rabbitmq_workers.errors import ConfigError

INTERNAL_PATHS = (
    f"{Path(__file__).parents[1]}/",
    f"{Path(importlib.__file__).parent}/",
    "<frozen ",
)
"""Path prefixes of frames that are not user code."""
STANDARD_LIBRARY = f"{Path(inspect.__file__).parent}/"
LIBRARIES = ("site-packages", "dist-packages")


def find(variable: str, spec: str) -> object:
    """Import `module:name`. Raises ConfigError with the cause and its file and line."""
    module_name, name = split(variable, spec)

    with importing(variable, spec, module_name):
        module = importlib.import_module(module_name)
        found = getattr(module, name, None)  # This imports too, if the name is lazy.

    if found is None:
        raise config_error(variable, spec, _explain_missing_name(module, name))
    return found


@contextmanager
def importing(variable: str, spec: str, module_name: str, preface: str = "") -> Iterator[None]:
    """Turn the failure of the block's import into a ConfigError, which starts with `preface`."""
    try:
        yield
    except (Exception, SystemExit) as error:
        _refuse_patched_threads(variable, spec)  # Beside a second thread, patching fails an import.
        reason = preface + _explain_import_error(module_name, error)
        raise config_error(variable, spec, reason) from error

    _refuse_patched_threads(variable, spec)


def _refuse_patched_threads(variable: str, spec: str) -> None:
    if not inspect.isbuiltin(_thread.start_new_thread):
        reason = (
            "Its import replaces Python's threads, which the worker needs. Move"
            " gevent.monkey.patch_all(), or eventlet's equivalent, to a module that the worker"
            " doesn't import. To handle many messages at once, set MQ_CONCURRENCY or use async def."
        )
        raise config_error(variable, spec, reason)


def split(variable: str, spec: str) -> tuple[str, str]:
    """Return the two names in `module:function`. Raises ConfigError."""
    module_name, _, function = spec.partition(":")
    if not (module_name and function):
        reason = "Write it as module:name, such as shop:app for the object `app` in shop.py."
        raise config_error(variable, spec, reason)
    return module_name, function


def _explain_missing_name(module: ModuleType, name: str) -> str:
    nearest = difflib.get_close_matches(name, vars(module), n=1)
    hint = f"Did you mean {nearest[0]!r}?" if nearest else "Check the name after the colon."
    file = getattr(module, "__file__", "")
    place = f" ({file})" if file else ""
    return f"The module {module.__name__!r}{place} has no {name!r}. {hint}"


def parameters(function: Callable[..., Any]) -> list[inspect.Parameter] | None:
    """Return a function's parameters, or None for a C function without a signature."""
    try:
        return list(_signature(function).parameters.values())
    except TypeError, ValueError:
        return None


def _signature(function: Callable[..., Any]) -> inspect.Signature:
    # By default `signature` evaluates annotations, and fails on names for type checkers only.
    return inspect.signature(function, annotation_format=annotationlib.Format.FORWARDREF)


def unwrap_callable(function: Callable[..., Any]) -> Any:
    """Return the function itself, or for a callable object its `__call__` method."""
    is_plain = inspect.isroutine(function) or isinstance(function, partial)
    return function if is_plain else type(function).__call__


def find_definition(function: Callable[..., Any]) -> Any:
    """Return the function that has a callable's annotations, inside any partials and wrappers."""
    while isinstance(function, partial):
        function = function.func
    return inspect.unwrap(unwrap_callable(function))


def quote_annotation(function: Callable[..., Any], parameter: str) -> str:
    """Return a parameter's annotation as the source code has it."""
    signature = inspect.signature(function, annotation_format=annotationlib.Format.STRING)
    return str(signature.parameters[parameter].annotation)


def name(function: Callable[..., Any]) -> str:
    """Return the name of a function, or of an object's class."""
    inner = function.func if isinstance(function, partial) else function
    return getattr(inner, "__name__", type(inner).__name__)


def describe_mismatch(function: Callable[..., Any], arguments: int) -> str | None:
    """Return "takes (a, b)" if a function can't be called with this many arguments, else None."""
    try:
        _signature(function).bind(*[None] * arguments)
    except TypeError:
        names = [parameter.name for parameter in parameters(function) or []]
        return f"takes ({', '.join(names)})"
    except ValueError:  # A C function may have no signature.
        pass
    return None


def defined_at(thing: Any) -> str:
    """Return " (file:line)" for a definition, or "" if unknown."""
    inner = inspect.unwrap(thing)
    inner = getattr(inner, "func", inner)
    try:
        file = inspect.getsourcefile(inner)
        line = inspect.getsourcelines(inner)[1]
    except TypeError:  # An instance: use its class.
        return defined_at(type(inner)) if not inspect.isclass(inner) else ""
    except OSError:
        return ""
    return f" ({file}:{line})"


def raised_at(error: BaseException) -> str:
    """Return " (file:line)" for the user code that raised, or ""."""
    if isinstance(error, SyntaxError) and error.filename:
        return f" ({error.filename}:{error.lineno})"

    place = find_application_line(error.__traceback__)
    if place is None:
        return ""

    file, line = place
    return f" ({file}:{line})"


def find_application_line(trace: TracebackType | None, package: str = "") -> tuple[str, int] | None:
    """Return the innermost file and line of the application, or else of a library.

    `package` is the app's top-level package, which may be installed among the libraries.
    """
    lines = {
        frame: line
        for frame, line in traceback.walk_tb(trace)
        if not frame.f_code.co_filename.startswith(INTERNAL_PATHS)
    }
    if not lines:
        return None

    innermost = _application_frames(list(lines), package)[-1]
    return innermost.f_code.co_filename, lines[innermost]


def _application_frames(frames: list[FrameType], package: str) -> list[FrameType]:
    own = [frame for frame in frames if _package(frame) == package or not _is_library(frame)]
    if own:
        return own

    # All frames are in libraries, so the handler is in an installed package. Take the first package
    # that the worker called, apart from the standard library.
    for called in map(_package, frames):
        if called not in sys.stdlib_module_names:
            return [frame for frame in frames if _package(frame) == called]
    return frames


def _package(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__")).partition(".")[0]


def _is_library(frame: FrameType) -> bool:
    file = frame.f_code.co_filename
    # Python imports by absolute paths. Cython's frames have relative paths, such as
    # asyncpg/protocol/protocol.pyx, and the __init__ of a dataclass has the path <string>.
    is_generated = not Path(file).is_absolute()
    is_standard = file.startswith(STANDARD_LIBRARY)
    return is_generated or is_standard or any(folder in file for folder in LIBRARIES)


def _explain_import_error(module_name: str, error: BaseException) -> str:
    """Explain why a module cannot be imported."""
    if isinstance(error, ConfigError):
        place = raised_at(error)
        return str(error) if place in str(error) else f"{error}{place}"

    # Libraries raise ModuleNotFoundError too, with a text of their own that says more than ours.
    missing = error.name if isinstance(error, ModuleNotFoundError) else None
    if not (missing and str(error).startswith("No module named")):
        text = error.msg if isinstance(error, SyntaxError) else error
        return f"Its import raised {type(error).__name__}: {text}{raised_at(error)}."

    is_module_or_parent = f"{module_name}.".startswith(f"{missing}.")
    if not is_module_or_parent:
        return _explain_missing_import(module_name, missing, error)

    if module_name.endswith(".py") or "/" in module_name:
        dotted = module_name.removesuffix(".py").replace("/", ".").lstrip(".")
        return f"{module_name!r} is a file's name. Use the module's name instead, {dotted!r}."

    importable = [module.name for module in pkgutil.iter_modules()]
    if nearest := difflib.get_close_matches(missing, importable, n=1, cutoff=0.75):
        return f"There is no module {missing!r}. Did you mean {nearest[0]!r}?"
    return (
        f"There is no module {missing!r}. Check the name. Then run the command in your project's"
        " folder, or add that folder to PYTHONPATH. In a pod, check that the image or the values"
        " include the module."
    )


def _explain_missing_import(module_name: str, missing: str, error: BaseException) -> str:
    """Say whether the app or one of its dependencies imports the module that is missing."""
    # Both cases get this advice, because a framework may import the user's own code.
    advice = (
        "If this module is your own code, check its name, and that the image or the values"
        " include it. Otherwise, install the package that provides it"
    )

    importer, _ = list(traceback.walk_tb(error.__traceback__))[-1]
    package = _package(importer)
    is_installed = any(folder in importer.f_code.co_filename for folder in LIBRARIES)
    if not is_installed or package == module_name.partition(".")[0]:
        return f"It imports {missing!r}{raised_at(error)}, which is not installed. {advice}."

    return (
        f"It uses the package {package!r}{raised_at(error)}. That package imports {missing!r},"
        f" which is not installed. {advice}, or a version of {package!r} that supports"
        f" Python {platform.python_version()}."
    )


def config_error(variable: str, spec: str, reason: str) -> ConfigError:
    """Return a ConfigError that names the variable and its value. `reason` is whole sentences."""
    subject = f"{variable}={spec}" if variable else spec
    return ConfigError(f"Can't load {subject}. {reason}")
