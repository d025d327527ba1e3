"""Loading a handler by its name."""

import platform
from functools import partial
from pathlib import Path
from typing import Any, List, Protocol  # noqa: UP035 (a case that is tested)

import pytest

from rabbitmq_workers import Message
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.handlers import signatures
from rabbitmq_workers.loading.app_loading import load_app
from rabbitmq_workers.runtime import loader
from sample_workers import consumer
from tests.rabbitmq_workers.places import with_source_line

FIND_IT = (
    "Check the name. Then run the command in your project's folder, or add that folder to"
    " PYTHONPATH. In a pod, check that the image or the values include the module."
)
PROVIDE_IT = (
    "If this module is your own code, check its name, and that the image or the values include it."
    " Otherwise, install the package that provides it"
)
WRITE_IT = "Write it as module:name, such as shop:app for the object `app` in shop.py."


def load(name: str) -> object:
    """Return the handler that MQ_HANDLER would name."""
    return load_app("MQ_HANDLER", name, ["queue"]).consumers["queue"].handlers[0].function


def test_handler_is_loaded_by_module_and_name() -> None:
    assert getattr(load("trial:nothing"), "__name__", None) == "nothing"


@pytest.mark.parametrize(
    ("spec", "problem"),
    [
        ("trial", WRITE_IT),
        (":nothing", WRITE_IT),
        ("trial.py:f", "'trial.py' is a file's name. Use the module's name instead, 'trial'."),
        ("a/b.py:f", "'a/b.py' is a file's name. Use the module's name instead, 'a.b'."),
        ("trail:nothing", "There is no module 'trail'. Did you mean 'trial'?"),
        ("zzzyzx:nothing", f"There is no module 'zzzyzx'. {FIND_IT}"),
        ("trial.deep:nothing", f"There is no module 'trial.deep'. {FIND_IT}"),
        ("trial:nothin", "The module 'trial' (trial.py) has no 'nothin'. Did you mean 'nothing'?"),
        ("trial:zz", "The module 'trial' (trial.py) has no 'zz'. Check the name after the colon."),
        (
            "needs_more:f",
            "It imports 'not_installed_anywhere'"
            " (needs_more.py: import not_installed_anywhere  # noqa: F401), which is not installed."
            f" {PROVIDE_IT}.",
        ),
        (
            "breaks:f",
            "Its import raised RuntimeError: no database"
            ' (breaks.py: raise RuntimeError("no database")).',
        ),
    ],
)
def test_invalid_handler_spec_error_gives_cause_and_location(spec: str, problem: str) -> None:
    with pytest.raises(ConfigError) as caught:
        load(spec)
    assert with_source_line(caught.value) == f"Can't load MQ_HANDLER={spec}. {problem}"


@pytest.fixture
def site_packages(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Provide a folder for installed packages. The project's own modules go into `tmp_path`."""
    folder = tmp_path / "site-packages"
    folder.mkdir()
    monkeypatch.syspath_prepend(folder)
    monkeypatch.syspath_prepend(tmp_path)
    return folder


def test_module_that_a_dependency_misses_is_reported_with_the_dependency_and_the_python(
    tmp_path: Path, site_packages: Path
) -> None:
    (tmp_path / "bakery.py").write_text("import oven")
    (site_packages / "oven.py").write_text("import thermostat")
    (site_packages / "thermostat.py").write_text("import macpath")  # Python 3.8 removed it.

    with pytest.raises(ConfigError) as caught:
        load("bakery:app")

    assert str(caught.value) == (
        f"Can't load MQ_HANDLER=bakery:app. It uses the package 'thermostat'"
        f" ({tmp_path}/bakery.py:1). That package imports 'macpath', which is not installed."
        f" {PROVIDE_IT}, or a version of 'thermostat' that supports"
        f" Python {platform.python_version()}."
    )


def test_installed_app_that_misses_a_module_is_not_called_a_dependency(site_packages: Path) -> None:
    (site_packages / "bakery.py").write_text("import recipes_left_out")

    with pytest.raises(ConfigError, match="It imports 'recipes_left_out'"):
        load("bakery:app")


@pytest.mark.usefixtures("site_packages")
@pytest.mark.parametrize(
    ("source", "text"),
    [
        (
            "from importlib.metadata import version; version('bakery')",
            "PackageNotFoundError: No package metadata was found for bakery",
        ),
        ("raise ModuleNotFoundError('Add oven[gas]')", "ModuleNotFoundError: Add oven[gas]"),
        (
            "raise ModuleNotFoundError('Add oven[gas]', name='gas')",
            "ModuleNotFoundError: Add oven[gas]",
        ),
    ],
)
def test_module_not_found_error_with_a_text_of_its_own_keeps_that_text(
    tmp_path: Path, source: str, text: str
) -> None:
    (tmp_path / "bakery.py").write_text(source)

    with pytest.raises(ConfigError) as caught:
        load("bakery:app")

    assert str(caught.value).endswith(f"Its import raised {text} ({tmp_path}/bakery.py:1).")


@pytest.mark.parametrize(
    ("name", "source_line", "problem"),
    [
        ("generated", "def generated(_message: Message) -> Iterator[None]:", "is a generator"),
        ("Shop", "class Shop:", "is a class. Use a function"),
        ("takes_nothing", "def takes_nothing() -> None:", "takes (), but"),
        (
            "two_of_them",
            "def two_of_them(message: Message, count: int) -> None:",
            "takes (message, count), but",
        ),
        ("named_only", "def named_only(*, message: Message) -> None:", "takes (message), but"),
        (
            "takes_a_tuple",
            "def takes_a_tuple(messages: tuple[Message, ...]) -> None:",
            "has the annotation tuple[Message, ...], which a worker can't read from a message's"
            f" body. Use {signatures.TYPES}.",
        ),
    ],
)
def test_invalid_function_error_gives_cause_and_location(
    name: str, source_line: str, problem: str
) -> None:
    with pytest.raises(ConfigError) as caught:
        load(f"trial:{name}")
    assert f"handler {name!r} (trial.py: {source_line}) {problem}" in with_source_line(caught.value)


def test_object_that_is_no_app_or_function_is_refused_with_its_type() -> None:
    with pytest.raises(ConfigError, match=r"^MQ_HANDLER=trial:NOT_A_FUNCTION names .* type int\."):
        load("trial:NOT_A_FUNCTION")


def test_unannotated_function_is_refused_alike_with_and_without_an_app(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "unannotated.py").write_text(
        "from rabbitmq_workers import App\n"
        "def book(order): ...\n"
        "app = App()\n"
        "app.consumer('queue')(book)\n"
    )
    monkeypatch.syspath_prepend(tmp_path)

    for name in ("unannotated:book", "unannotated:app"):
        with pytest.raises(ConfigError, match=r"'order' of the handler 'book' .* needs a type"):
            load(name)


def test_module_syntax_error_is_reported_with_location(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "unreadable.py").write_text("x = (\n")
    monkeypatch.syspath_prepend(tmp_path)
    with pytest.raises(ConfigError) as caught:
        load("unreadable:f")
    assert with_source_line(caught.value).endswith(
        "SyntaxError: '(' was never closed (unreadable.py: x = ()."
    )


def test_library_error_on_import_names_the_users_line(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "calls_library.py").write_text("import yaml\nyaml.safe_load('[')\n")
    monkeypatch.syspath_prepend(tmp_path)
    with pytest.raises(ConfigError) as caught:
        load("calls_library:f")
    assert str(caught.value).endswith("calls_library.py:2).")


def test_error_that_names_its_line_is_not_given_the_line_again(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    source = "from rabbitmq_workers import App\n@App().task('mail')\ndef f(user): ...\n"
    (tmp_path / "untyped_task.py").write_text(source)
    monkeypatch.syspath_prepend(tmp_path)
    with pytest.raises(ConfigError) as caught:
        load("untyped_task:f")
    assert str(caught.value).count("untyped_task.py:2") == 1


def test_system_exit_on_import_becomes_config_error(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "ends_at_once.py").write_text("raise SystemExit('no configuration')\n")
    monkeypatch.syspath_prepend(tmp_path)
    with pytest.raises(ConfigError, match="Its import raised SystemExit: no configuration"):
        load("ends_at_once:f")


class HasBody(Protocol):
    """A protocol that a user might define, and that Message satisfies."""

    body: bytes


def takes_a_protocol(message: HasBody) -> None:
    """Take whatever has a body."""


def takes_either(message: Message | None) -> None:
    """Accept a message or None."""


def takes_an_object(message: object) -> None:
    """Accept any object."""


@pytest.mark.parametrize(
    "handler",
    [
        print,
        max,  # written in C, without a signature
        partial(lambda _other, _message: None, 1),
        lambda message=None: message,
        lambda message, *, strict=False: (message, strict),
        takes_a_protocol,
        takes_either,
        takes_an_object,
    ],
)
def test_any_callable_taking_one_message_is_accepted(handler: Any) -> None:
    signatures.HandlerSpec(handler).check()


class Counting:
    """A handler that is an object."""

    def __call__(self, messages: list[Message]) -> None:
        """Accept a batch."""


def takes_quoted(messages: "list[Message]") -> None:  # noqa: UP037 (the case that is tested)
    """Accept a batch, with a quoted annotation."""


def takes_typing_list(messages: List[Message]) -> None:  # noqa: UP006 (the case that is tested)
    """Accept a batch, annotated with typing.List."""


def takes_for_checkers(messages: list[Message], other: NoSuchType = None) -> None:  # noqa: F821
    """Accept a batch, next to a parameter whose type is undefined at run time."""


def takes_strings(messages: list[str]) -> None:
    """Accept a batch of strings."""


def takes_anything(message) -> None:
    """Accept a parameter without an annotation."""


@pytest.mark.parametrize(
    ("handler", "batches"),
    [
        (Counting(), True),
        (takes_quoted, True),
        (takes_typing_list, True),
        (takes_for_checkers, True),
        (takes_strings, True),
        (takes_anything, False),
        (consumer.handle, False),
        (print, False),
    ],
)
def test_batch_handler_is_detected_from_type_annotation(handler: Any, batches: bool) -> None:
    assert signatures.Signature.from_handler(handler).takes_batches is batches


def test_callable_object_location_is_its_class_definition() -> None:
    assert with_source_line(loader.defined_at(Counting())) == " (test_handlers.py: class Counting:)"


def test_object_without_source_file_has_empty_location() -> None:
    scope: dict[str, Any] = {}
    exec("def handle(message): ...", scope)  # noqa: S102
    assert (
        loader.defined_at(scope["handle"]) == loader.defined_at(max) == loader.defined_at({}) == ""
    )
