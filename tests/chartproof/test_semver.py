"""Versions are parsed strictly for releases, and as leniently as Helm does elsewhere."""

import pytest

from chartproof.errors import InputError
from chartproof.semver import Version


@pytest.mark.parametrize("text", ["1.2", "v1.2.3", "01.2.3", "1.2.3-", "1.2.3-01", "1.2.3 ", ""])
def test_what_is_no_version_is_told(text: str) -> None:
    with pytest.raises(InputError, match=r"expected MAJOR\.MINOR\.PATCH"):
        Version.strict(text)


def test_what_helm_takes_for_a_version_is_read() -> None:
    assert Version.read("v1") == Version(1, 0, 0)
    assert str(Version.read("1.2-rc.1+build")) == "1.2.0-rc.1+build"
    assert Version.read("01.2.3") == Version(1, 2, 3)
    for text in ("", "1.2.3-", "1.2.3.4", "latest"):
        assert Version.read(text) is None
