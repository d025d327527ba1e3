"""The entry point of `workers`. Reports user modules that shadow one it needs."""

from __future__ import annotations

import gc
import os
import sys

NEEDED = (
    "rabbitmq_workers",
    "opentelemetry",
    "pika",
    "prometheus_client",
    "pydantic",
    "pydantic_core",
    "annotated_types",
    "typing_extensions",
    "typing_inspection",
)


def main() -> None:
    """Run the command line."""
    if given := os.environ.get("PYTHONPATH"):
        # Child processes need absolute paths if a handler changes the working directory.
        folders = map(os.path.abspath, given.split(os.pathsep))
        os.environ["PYTHONPATH"] = os.pathsep.join(folders)
    try:
        import signal

        # In a container, PID 1 ignores signals that have no handler. The worker replaces this one
        # after startup.
        signal.signal(signal.SIGTERM, lambda *_: os._exit(128 + signal.SIGTERM))
        # Imports leave little garbage, and looking for it takes a third of their time.
        gc.disable()
        from rabbitmq_workers.cli.main import main as run

        gc.freeze()
        gc.enable()
    except Exception as error:
        for module, path in _user_modules():
            if module in sys.stdlib_module_names or module in NEEDED:
                _refuse(module, path, f" ({error})")
        raise
    for module, path in _user_modules():
        file = getattr(sys.modules.get(module), "__file__", None) or ""
        # Check only the standard library: our dependencies may be installed on PYTHONPATH.
        if module in sys.stdlib_module_names and file.startswith(path):
            _refuse(module, path)
    run()


def _refuse(module: str, path: str, why: str = "") -> None:
    """Exit with the name of the file that shadows a module."""
    hint = f"it hides the module {module!r} that the worker needs; rename it"
    sys.stderr.write(f"{path}: {hint}{why}\n")
    sys.exit(2)


def _user_modules() -> list[tuple[str, str]]:
    """List the name and path of each module on PYTHONPATH. Avoids pathlib: it may be shadowed."""
    # Some tools put the standard library on PYTHONPATH.
    own = {os.path.dirname(os.path.abspath(file)) for file in (__file__, os.__file__)}  # noqa: PTH100, PTH120
    found = []
    for folder in os.environ.get("PYTHONPATH", "").split(os.pathsep):
        if folder not in own and os.path.isdir(folder):  # noqa: PTH112
            names = sorted(os.listdir(folder))  # noqa: PTH208
            # List imported modules first, since the others may be harmless.
            names.sort(key=lambda each: each.removesuffix(".py") not in sys.modules)
            found += [(name.removesuffix(".py"), os.path.join(folder, name)) for name in names]  # noqa: PTH118
    return found
