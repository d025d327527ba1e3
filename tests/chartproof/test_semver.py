"""Versions are parsed as leniently as Helm does."""

from chartproof.semver import Version


def test_read_accepts_the_versions_that_helm_accepts() -> None:
    assert Version.read("v1") == Version(1, 0, 0)
    assert str(Version.read("1.2-rc.1+build")) == "1.2.0-rc.1+build"
    assert Version.read("01.2.3") == Version(1, 2, 3)
    for text in ("", "1.2.3-", "1.2.3.4", "latest"):
        assert Version.read(text) is None
