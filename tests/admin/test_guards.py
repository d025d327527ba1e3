"""The guard of upgrades and rollbacks, on a real broker and on the APIs of older releases."""

import select
import shutil
import socket
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path

import pytest

from admin.brokers.lease import Lease, current_holder
from admin.commands import cli
from admin.common.errors import AdminError
from admin.common.management import NETWORK_SECONDS, Management
from admin.common.settings import Login, Settings
from admin.guard.__main__ import main
from devcluster.host.forward import free_ports
from tests.admin.services import Service, consuming
from tests.support.broker import Broker
from tests.support.certificates import Authority
from tests.support.management import answers_of, serving
from tests.support.reconciler_pod import pod_spec
from tests.support.waiting import wait_until
from tests.support.worker_process import ask

KHEPRI = ("khepri_db", "enabled", "stable")
SILENT = "http://127.0.0.1:1"
Guard = Callable[..., tuple[int, str]]


@pytest.fixture
def guard(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> Guard:
    """Provide a function that runs the guard with only the administrator's login working."""
    (tmp_path / "users/administrator").mkdir(parents=True)
    (tmp_path / "users/administrator/password").write_text("guest")
    (tmp_path / "erlang-cookie").write_text("cookie")
    monkeypatch.setenv("SECRETS_DIR", str(tmp_path))
    monkeypatch.setenv("DEFAULT_ADMINISTRATOR", "guest")

    def run(url: str, version: str, command: str = "upgrade") -> tuple[int, str]:
        monkeypatch.setenv("MANAGEMENT_URL", url)
        more = [] if command == "upgrade" else scale_down_options("nothing.invalid.")
        code = main([command, f"--version={version}", *more])
        return code, "".join(capsys.readouterr())

    return run


def scale_down_options(first_leaving_host: str) -> list[str]:
    return ["--replicas=1", f"--first-leaving-host={first_leaving_host}"]


def fake_api_answers(
    version: str, *flags: tuple[str, str, str], **nodes: bool
) -> dict[str, tuple[int, object]]:
    """Return the answers of a fake management API for this version of RabbitMQ."""
    logins: dict[str, tuple[int, object]] = {"/api/whoami": (200, {"tags": ["administrator"]})}
    return answers_of(version, KHEPRI, *flags, **nodes) | logins


@pytest.mark.needs("broker", "rabbitmq-4.3")
@pytest.mark.parametrize("command", ["upgrade", "rollback"])
def test_real_broker_allows_same_version_and_refuses_downgrade(
    broker: Broker, guard: Guard, command: str
) -> None:
    url = f"http://127.0.0.1:{broker.management_port}"
    assert guard(url, f"{broker.version}-management", command)[0] == 0
    code, output = guard(url, "4.2.10", command)
    assert code == 1
    assert f"4.2.10 is older than the running {broker.version}" in output


@pytest.mark.needs("broker")
def test_wrong_password_stops_only_an_upgrade_to_a_newer_series(
    broker: Broker, guard: Guard, tmp_path: Path
) -> None:
    (tmp_path / "users/administrator/password").write_text("s3cret")
    url = f"http://127.0.0.1:{broker.management_port}"
    (tmp_path / "version").write_text("4.3.6")
    assert guard(url, "4.3.7")[0] == 0
    code, output = guard(url, "4.4.0")
    assert code == 1
    assert "refuses the credentials of chart-reconciler and guest (401)" in output
    assert "s3cret" not in output
    assert guard(url, "4.3.6", "rollback")[0] == 0


def test_refused_upgrade_lists_every_reason(guard: Guard) -> None:
    nodes = {"rabbit@0": True, "rabbit@1": False}
    with serving(fake_api_answers("4.1.8", ("new", "disabled", "stable"), **nodes)) as url:
        code, output = guard(url, "4.3.6-management")
    assert code == 1
    assert "upgrade refused; the brokers are unchanged\n- " in output
    for reason in ("upgrade to 4.2, then to 4.3", "feature flags: new.", "not running: rabbit@1"):
        assert reason in output


@pytest.mark.parametrize("command", ["upgrade", "rollback"])
def test_downgrade_is_refused_although_the_first_connections_are(
    guard: Guard, monkeypatch: pytest.MonkeyPatch, command: str
) -> None:
    (port,) = free_ports(1)
    api = serving(fake_api_answers("4.3.6"), port=port)
    monkeypatch.setattr("admin.common.management.NETWORK_SECONDS", NETWORK_SECONDS)

    with ExitStack() as stack:
        # The port opens while the guard waits.
        monkeypatch.setattr("admin.common.management.sleep", lambda _: stack.enter_context(api))
        code, output = guard(f"http://127.0.0.1:{port}", "4.2.10", command)

    assert (code, "4.2.10 is older than the running 4.3.6" in output) == (1, True)


def test_refused_rollback_says_how_to_recover(guard: Guard) -> None:
    with serving(fake_api_answers("4.3.6")) as url:
        assert "runbooks.md#pending-rollback" in guard(url, "4.2.0", "rollback")[1]


@pytest.mark.parametrize(("recorded_size", "expected"), [("1", 0), ("3", 1)])
@pytest.mark.parametrize("fault", ["no Secret", "bad URL", "bad CA", "error", "strange answer"])
def test_crash_of_the_guard_refuses_only_a_rollback_that_removes_brokers(
    guard: Guard, tmp_path: Path, fault: str, recorded_size: str, expected: int
) -> None:
    (tmp_path / "replicas").write_text(recorded_size)
    (tmp_path / "ca.crt").write_text("no certificate")
    if fault == "no Secret":
        shutil.rmtree(tmp_path / "users")
        (tmp_path / "erlang-cookie").unlink()
    status = {"no Secret": 401, "error": 500}.get(fault, 200)

    with serving({"/api/whoami": (status, ["s3cret"])}) as url:
        urls = {"bad URL": "h:15672", "bad CA": url.replace("http:", "https:")}
        code, output = guard(urls.get(fault, url), "4.3.6", "rollback")

    assert code == expected, output
    assert ("runbooks.md#pending-rollback" in output) is bool(expected)
    assert "allows" not in output
    assert "s3cret" not in output


def test_crash_of_the_guard_refuses_a_rollback_that_removes_a_pod_of_a_failed_scale_up(
    guard: Guard, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    # The recorded size is still 1, so only DNS knows of the second broker's pod.
    (tmp_path / "replicas").write_text("1")
    monkeypatch.setattr("admin.brokers.pods.addresses_of", lambda _host: {"127.0.0.2"})

    code, output = guard("h:15672", "4.3.6", "rollback")

    assert "the check did not finish" in output
    assert code == 1


def test_rollback_passes_while_the_broker_is_frozen(
    guard: Guard, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("admin.common.management.READ_TIMEOUT", 0.05)
    with socket.create_server(("127.0.0.1", 0)) as frozen:
        code, output = guard(f"http://127.0.0.1:{frozen.getsockname()[1]}", "4.3.6", "rollback")
    assert (code, "timed out" in output) == (0, True)


@pytest.mark.usefixtures("guard")
@pytest.mark.parametrize("command", ["upgrade", "rollback"])
def test_refused_version_starts_no_scale_down(
    command: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    with serving(fake_api_answers("4.3.6")) as url:
        monkeypatch.setenv("MANAGEMENT_URL", url)
        assert main([command, "--version=4.2.0", *scale_down_options("nothing.invalid.")]) == 1
    assert "scale-down" not in capsys.readouterr().out


@pytest.mark.parametrize(
    ("url", "reported"), [(SILENT, "does not answer"), ("http://h:port", "unexpected InvalidURL")]
)
def test_wait_after_a_rollback_reports_a_failure_and_passes(
    url: str, reported: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("RECONCILER_URL", url)
    assert cli.main(["wait", "--timeout=0", "--report-only"]) == 0
    assert reported in capsys.readouterr().out


@pytest.mark.needs("broker")
@pytest.mark.parametrize(
    "secret",
    [{"password": "rotated"}, {"password": ""}, {"management_url": SILENT}],
    ids=["rotated password", "missing key", "broker down"],
)
def test_rollback_of_a_service_passes_with_wait_though_it_cannot_log_in(
    add_service: Callable[..., Service], secret: dict[str, str]
) -> None:
    shop = add_service("shop")
    shop.secrets["rabbitmq-management"] |= secret
    release = shop.render(consuming("orders"))
    shop.pod.deploy(release, shop.secrets)
    shop.pod.start()
    command = pod_spec(release, "rollback-await")["containers"][0]["command"]

    code, output = shop.pod.run(*command[3:], "--timeout=0")

    assert (code, "externalBroker.management" in output) == (0, True), output
    assert ask(shop.pod.port, "/readyz")[0] == 200
    assert ask(shop.pod.port, "/matched")[0] == 503


def test_upgrade_passes_when_the_service_does_not_exist(guard: Guard, tmp_path: Path) -> None:
    shutil.rmtree(tmp_path)
    code, output = guard("http://nothing.invalid:15672", "4.3.6")
    assert code == 0
    assert "no brokers yet" in output


@pytest.mark.parametrize("recorded", ["4.3.6", "4.3.66", "4.4.0", ""])
def test_unreachable_brokers_allow_an_upgrade_that_may_repair_them(
    guard: Guard, tmp_path: Path, recorded: str
) -> None:
    (tmp_path / "version").write_text(recorded)
    code, output = guard(SILENT, "4.3.6")
    assert (code, "nothing was checked" in output) == (0, True)
    assert guard(SILENT, "4.3.6", "rollback")[0] == 0


def test_unreachable_brokers_stop_an_upgrade_to_a_newer_series(
    guard: Guard, tmp_path: Path
) -> None:
    (tmp_path / "version").write_text("4.2.10")
    code, output = guard(SILENT, "4.3.6")
    assert code == 1
    assert "Repair them on 4.2.10 first" in output
    assert "set broker.upgradeGuard.enabled to false" in output


def test_running_version_wins_over_the_recorded_version(guard: Guard, tmp_path: Path) -> None:
    (tmp_path / "version").write_text("4.4.0")
    with serving(fake_api_answers("4.1.8")) as url:
        assert "4.1.8 cannot be upgraded to 4.3.6" in guard(url, "4.3.6")[1]


@pytest.mark.parametrize("answering", ["recorded", "new"])
def test_brokers_are_found_at_the_recorded_or_the_new_address(
    guard: Guard, tmp_path: Path, answering: str
) -> None:
    with serving(fake_api_answers("4.2.10")) as url:
        urls = {"recorded": SILENT, "new": SILENT, answering: url}
        (tmp_path / "management-url").write_text(urls["recorded"])
        assert "4.2.10 can be upgraded to 4.3.6" in guard(urls["new"], "4.3.6")[1]


@pytest.mark.usefixtures("guard")
@pytest.mark.parametrize(("recorded", "code"), [("", 0), ("1", 0), ("3", 1)])
def test_unset_replicas_are_refused_for_a_larger_cluster(
    capsys: pytest.CaptureFixture[str], tmp_path: Path, recorded: str, code: int
) -> None:
    (tmp_path / "replicas").write_text(recorded)
    assert main(["upgrade", "--keep-size"]) == code
    assert ("Set it to 3 to keep them" in capsys.readouterr().out) is bool(code)


@pytest.mark.usefixtures("guard")
@pytest.mark.parametrize("command", ["upgrade", "rollback"])
def test_unreachable_brokers_stop_a_scale_down(
    command: str,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    tmp_path: Path,
) -> None:
    monkeypatch.setenv("MANAGEMENT_URL", SILENT)
    (tmp_path / "replicas").write_text("3")
    assert main([command, *scale_down_options("nothing.invalid.")]) == 1
    assert "the brokers are unchanged\n- the brokers don't answer" in capsys.readouterr().out


def test_rollback_that_keeps_the_size_passes_while_the_first_broker_is_down(guard: Guard) -> None:
    nodes = {"rabbit@mq-0.invalid": False, "rabbit@mq-1.invalid": True, "rabbit@mq-2.invalid": True}
    with serving(fake_api_answers("4.3.6", **nodes)) as url:
        guard(url, "4.3.6")
        assert main(["rollback", "--replicas=3", "--first-leaving-host=mq-3.invalid."]) == 0


@pytest.mark.needs("broker")
def test_next_hook_stops_a_scale_down_that_still_runs(broker: Broker, guard: Guard) -> None:
    url = f"http://127.0.0.1:{broker.management_port}"
    with closing(Management(Settings(Path(), url), Login("guest", "guest"))) as api:
        holder = Lease(api)
        holder.renew()
        assert current_holder(api)

        def is_asked_to_stop() -> bool:
            try:
                holder.stop_if_asked()
            except AdminError:
                return True
            return False

        with ThreadPoolExecutor() as pool:
            rollback = pool.submit(guard, url, broker.version, "rollback")
            try:
                wait_until(is_asked_to_stop)
                assert not rollback.done()
            finally:
                holder.release()
        assert rollback.result()[0] == 0
        assert current_holder(api) is None


@pytest.mark.slow
@pytest.mark.needs("broker")
def test_request_succeeds_after_the_broker_has_closed_the_idle_connection(broker: Broker) -> None:
    url = f"http://127.0.0.1:{broker.management_port}"
    with closing(Management(Settings(Path(), url), Login("guest", "guest"))) as api:
        api.get("whoami")
        closed, _, _ = select.select([api._connection.sock], [], [], 60)
        assert closed
        assert api.get("whoami")["name"] == "guest"


def test_certificate_is_verified_against_the_ca_and_server_name(
    guard: Guard, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    authority = Authority(tmp_path / "own")
    with serving(fake_api_answers("4.2.10"), authority.issue("rabbit.example.com")) as url:
        assert "certificate verify failed" in guard(url, "4.3.6")[1]
        shutil.copy(authority.ca, tmp_path)
        assert "not valid for 'localhost'" in guard(url, "4.3.6")[1]
        monkeypatch.setenv("MANAGEMENT_SERVER_NAME", "rabbit.example.com")
        assert guard(url, "4.3.6") == (0, "upgrade guard: 4.2.10 can be upgraded to 4.3.6\n")


def test_bad_input_exits_with_2(guard: Guard, capsys: pytest.CaptureFixture[str]) -> None:
    assert guard("h:15672", "4.3.6")[0] == 2
    assert cli.main(["doctor"]) == 2
    assert "run this in the reconciler's pod" in capsys.readouterr().err
    with pytest.raises(SystemExit, match="2"):
        guard("http://h", "latest")
