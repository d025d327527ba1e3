"""Which warnings fail a test: see `filterwarnings` in pyproject.toml."""

import warnings

import pytest

each_category = pytest.mark.parametrize("category", [DeprecationWarning, PendingDeprecationWarning])


def warn_in(module: str, category: type[Warning]) -> None:
    warnings.warn_explicit("this will go", category, "file.py", 1, module=module)


@each_category
@pytest.mark.parametrize("module", [__name__, "admin", "chartproof.cli", "rabbitmq_workers.app"])
def test_deprecation_in_our_code_is_an_error(module: str, category: type[Warning]) -> None:
    with pytest.raises(category):
        warn_in(module, category)


@each_category
def test_warning_in_a_dependency_is_an_error_unless_it_is_a_deprecation(
    category: type[Warning],
) -> None:
    warn_in("kr8s._api", category)

    with pytest.raises(ResourceWarning):
        warn_in("kr8s._api", ResourceWarning)
