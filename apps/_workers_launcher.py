"""The entry point of `workers`.

It lives outside the package, so that it still runs when a user's file hides a module that the
package imports, and can name that file. For the same reason it avoids pathlib. It also names a
dependency whose version breaks the import, and makes Helm fail whenever `workers values` does.
"""

import gc
import os
import sys

DEPENDENCIES = (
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
NOT_VALUES = "\nerror: workers values failed: this line makes Helm stop\n"
"""Invalid YAML on a line of its own, so that it also spoils values that were cut off."""


def main() -> None:
    """Run the command line."""
    command = next((word for word in sys.argv[1:] if not word.startswith("-")), "")

    # No other command starts with a v, so this includes a mistyped `values`.
    if command.startswith("v") and not os.isatty(1):
        _run_for_helm()
    else:
        _run()


def _run_for_helm() -> None:
    """Print NOT_VALUES unless the command succeeds. Helm takes an empty pipe for valid values."""
    to_watcher = _start_watcher()
    try:
        _run()
    except BaseException as error:
        if not isinstance(error, SystemExit) or error.code:
            _make_helm_fail()
        raise
    finally:
        os.write(to_watcher, b"ended")


def _start_watcher() -> int:
    """Return a pipe to a process that prints NOT_VALUES if this one dies without writing to it."""
    reader, writer = os.pipe()
    if hasattr(os, "fork") and os.fork() == 0:
        try:
            os.setsid()  # Outlive a signal to the whole process group, such as that of `timeout`.
            os.close(writer)
            if not os.read(reader, 1):
                _make_helm_fail()
        finally:
            os._exit(0)
    return writer


def _make_helm_fail() -> None:
    try:
        os.write(1, NOT_VALUES.encode())
    except OSError:  # The reader has gone, or the disk is full.
        return


def _run() -> None:
    folders = _make_python_path_absolute()

    try:
        import signal

        # In a container, PID 1 ignores signals that have no handler. The worker installs its own
        # handler after startup.
        signal.signal(signal.SIGTERM, lambda *_: os._exit(128 + signal.SIGTERM))

        # Imports leave little garbage, yet the garbage collector takes a third of the import time.
        gc.disable()
        from rabbitmq_workers.cli.main import main as run

        gc.freeze()
        gc.enable()
    except Exception as error:
        if problems := _describe_wrong_versions():
            sys.stderr.writelines(problems)
            sys.exit(2)

        for module, path in _list_user_modules(folders):
            if module in sys.stdlib_module_names or module in DEPENDENCIES:
                _exit_for_shadowing(module, path, f" ({error})")
        raise

    # An import can also succeed with the wrong file. Check only the standard library: our
    # dependencies may be installed on PYTHONPATH.
    for module, path in _list_user_modules(folders):
        imported_file = getattr(sys.modules.get(module), "__file__", None) or ""
        if module in sys.stdlib_module_names and imported_file.startswith(path):
            _exit_for_shadowing(module, path)

    run()


def _make_python_path_absolute() -> list[str]:
    """Make PYTHONPATH absolute, so that it survives a chdir, and return its folders."""
    python_path = os.environ.get("PYTHONPATH")
    if not python_path:
        return []

    folders = [os.path.abspath(folder) for folder in python_path.split(os.pathsep)]
    os.environ["PYTHONPATH"] = os.pathsep.join(folders)
    return folders


def _list_user_modules(folders: list[str]) -> list[tuple[str, str]]:
    """Return the name and path of each module in these folders."""
    # Some tools put the standard library on PYTHONPATH.
    trusted = {os.path.dirname(os.path.abspath(file)) for file in (__file__, os.__file__)}

    modules = [
        (name.removesuffix(".py"), os.path.join(folder, name))
        for folder in folders
        if folder not in trusted and os.path.isdir(folder)
        for name in sorted(os.listdir(folder))
    ]

    # List imported modules first: a file that was never imported may be harmless.
    return sorted(modules, key=lambda module: module[0] not in sys.modules)


def _describe_wrong_versions() -> list[str]:
    """Return a line for each dependency whose installed version the library doesn't support."""
    try:
        from importlib.metadata import requires, version

        from packaging.requirements import Requirement

        requirements = map(Requirement, requires("rabbitmq-workers") or [])
        installed = {requirement: version(requirement.name) for requirement in requirements}
    except Exception:  # A package is missing, or a user's file hides one of these modules too.
        return []

    return [
        f"{needed.name} {found} is installed, but the workers need {needed}. Change the version in"
        f' your requirements, and run: pip install "{needed}"\n'
        for needed, found in installed.items()
        if not needed.specifier.contains(found, prereleases=True)
    ]


def _exit_for_shadowing(module: str, path: str, cause: str = "") -> None:
    problem = f"{path} hides the module {module!r}, which the worker needs{cause}."
    sys.stderr.write(f"{problem} Rename your module.\n")
    sys.exit(2)
