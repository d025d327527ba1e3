"""Building root file systems from Debian packages, and installing missing tools."""

import os
import platform
import subprocess
import tarfile
from pathlib import Path

import pytest

from chartproof.errors import ChartproofError, InputError
from devcluster.engines.choose import candidates, choose
from devcluster.errors import DownloadError
from devcluster.host.debian import Root, install_missing, mirror
from tests.devcluster.standins import StandIns

pytestmark = pytest.mark.usefixtures("cache")

APT = "apt-get -o DPkg::Lock::Timeout=300"
INDEX = "apt-get indextargets --format $(SITE) Created-By: Packages Label: Debian"


@pytest.mark.slow
@pytest.mark.needs("root", "debian")
@pytest.mark.extended
def test_root_file_system_is_built_after_failures_and_runs_its_programs(
    cache: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    root = Root("tiny", "trixie", ["base-files", "dash"], {"etc/here": "here"})
    with monkeypatch.context() as patch:
        unreachable = 'Acquire::http::Proxy "http://127.0.0.1:9"; Acquire::Retries "0";'
        (tmp_path / "apt.conf").write_text(unreachable)
        patch.setenv("APT_CONFIG", str(tmp_path / "apt.conf"))
        with pytest.raises(
            DownloadError, match=r"^cannot download Debian's packages: .* continue$"
        ):
            root.folder()
    with monkeypatch.context() as patch:
        (tmp_path / "dpkg-deb").symlink_to("/bin/false")
        patch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
        with pytest.raises(ChartproofError, match="dpkg-deb"):
            root.folder()
    (dash,) = cache.glob("debian/apt-*/cache/archives/dash_*.deb")

    folder = root.folder()

    assert not dash.exists()
    assert folder.parent == cache / "debian"
    script = "read x </etc/here; echo $x"
    assert subprocess.check_output(["chroot", folder, "/bin/sh", "-c", script]) == b"here\n"
    assert (folder / "usr/bin/sh").stat().st_uid == 0
    with tarfile.open(root.archive()) as tar:
        assert tar.getmember("./etc/here").size == 4


def test_other_packages_suites_or_files_make_another_root() -> None:
    roots = [
        Root("tiny", "trixie", ["dash"]),
        Root("tiny", "forky", ["dash"]),
        Root("tiny", "forky", ["bash"]),
        Root("tiny", "forky", ["bash"], {"etc/here": "here"}),
    ]
    assert len({root.target for root in roots}) == 4


def test_the_mirror_is_known_only_after_an_update(
    stand_ins: StandIns, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(platform, "freedesktop_os_release", lambda: {"ID": "debian"})
    stand_ins.install("apt-get")

    with pytest.raises(ChartproofError, match="apt knows no Debian mirror"):
        mirror()

    assert stand_ins.calls() == [INDEX, f"{APT} update", INDEX]


def test_ubuntu_without_docker_is_advised_docker_and_not_debian_sources(
    stand_ins: StandIns, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(platform, "freedesktop_os_release", lambda: {"ID": "ubuntu"})
    stand_ins.install("apt-get")
    advice = "needs Debian's packages, this is ubuntu; install or start Docker"

    with pytest.raises(InputError, match=f"node: {advice}$"):
        choose(candidates(None, None))
    with pytest.raises(ChartproofError, match=f"{advice}$"):
        Root("tiny", "trixie", ["dash"]).folder()


def test_derivative_with_a_debian_mirror_uses_it(
    stand_ins: StandIns, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(platform, "freedesktop_os_release", lambda: {"ID": "linuxmint"})
    stand_ins.install("apt-get")
    stand_ins.answer({INDEX: (0, "http://mirror.example\n")})

    assert mirror() == "http://mirror.example"


def test_tools_on_path_are_not_installed(stand_ins: StandIns) -> None:
    stand_ins.install("buildah", "apt-get")

    install_missing("buildah")

    assert stand_ins.calls() == []


def test_root_installs_what_is_missing(
    stand_ins: StandIns, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    stand_ins.install("buildah", "apt-get", "dpkg")

    install_missing("ip", "buildah", "nsenter", "unshare")

    assert stand_ins.calls() == [
        f"{APT} update",
        "dpkg --configure --pending",
        f"{APT} install --yes --no-install-recommends iproute2 util-linux --download-only",
        f"{APT} install --yes --no-install-recommends iproute2 util-linux",
    ]


def test_user_without_root_gets_the_install_command(
    stand_ins: StandIns, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    stand_ins.install("apt-get")

    with pytest.raises(ChartproofError) as error:
        install_missing("ip")

    assert str(error.value) == (
        "not on PATH: ip. Run as root: apt-get update && apt-get install iproute2"
    )


@pytest.mark.usefixtures("stand_ins")
def test_without_apt_the_packages_are_named() -> None:
    with pytest.raises(ChartproofError) as error:
        install_missing("buildah", "ip")

    assert str(error.value) == (
        "not on PATH: buildah, ip. Install: buildah iproute2 (Debian's names)"
    )
