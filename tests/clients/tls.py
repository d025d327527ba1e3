"""Checks a client with the TLS settings of docs/guides/chart/clients.md."""

import re

from tests.clients.workers import TIMEOUT_SECONDS, Workers
from tests.support.certificates import Authority

FEWEST_PUBLIC_CAS = 50


def assert_tls_is_verified(workers: Workers, program: list[str], queue: str = "hello") -> None:
    """Expect that a producer refuses a wrong CA, and publishes with the right one."""
    workers.mount_ca(Authority(workers.folder / "stranger").ca)
    refusing = workers.start("producer", [*program, "produce", "1"])
    assert refusing.wait(TIMEOUT_SECONDS) != 0
    assert "certifica" in workers.output.lower()
    assert workers.deployment.depth(queue) == 0

    workers.mount_ca(workers.deployment.broker.authority.ca)
    workers.produce(program, "1")
    assert workers.take(queue)


def assert_public_cas_stay(workers: Workers, command: list[str]) -> None:
    """Run a command that prints how many CAs its HTTPS trusts, and expect the public ones."""
    workers.run(command)
    (count,) = re.findall(r"trusts (\d+)", workers.output)
    assert int(count) >= FEWEST_PUBLIC_CAS
