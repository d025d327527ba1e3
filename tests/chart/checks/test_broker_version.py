"""An image that can't boot with the chart's configuration is refused before the install."""

import re

import pytest

from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render


@pytest.mark.parametrize("repository", ["library/rabbitmq", "rabbitmq", "mirror/hub/rabbitmq"])
@pytest.mark.parametrize("tag", ["3", "3-management", "3.13.7-management", "4.0", "4.0.9-alpine"])
def test_tag_before_4_1_is_refused_and_the_advised_tag_is_accepted(
    render: Render, repository: str, tag: str
) -> None:
    (refusal,) = refusals(render, {"broker": {"image": {"repository": repository, "tag": tag}}})

    assert refusal.startswith(f"broker.image.tag is {tag}, ")
    assert "docs/guides/chart/from-bitnami.md" in refusal
    (advised,) = re.findall(r"such as (\S+)\.", refusal)
    render({"broker": {"image": {"repository": repository, "tag": advised}}})


@pytest.mark.parametrize("tag", ["3.13.3-management", "3-management", "4.0.9-management-alpine"])
def test_management_tag_before_4_1_is_refused_in_any_repository(render: Render, tag: str) -> None:
    image = {"repository": "shop/rabbitmq-with-plugins", "tag": tag}

    (refusal,) = refusals(render, {"broker": {"image": image}})

    assert refusal.startswith(f"broker.image.tag is {tag}, ")


@pytest.mark.parametrize(
    ("repository", "tag", "version"),
    [
        ("library/rabbitmq", "4.1.3-management", ""),
        ("library/rabbitmq", "4-management", ""),
        ("library/rabbitmq", "management", ""),
        ("shop/rabbitmq", "1.0.0", ""),
        ("shop/rabbitmq", "3f2a9c1", ""),
        ("shop/rabbitmq", "3.0.0", "4.3.8"),
        ("shop/broker", "3.0.0", ""),
        ("shop/broker", "3.0.0-management", "4.3.8"),
        ("shop/broker", "4.1.3-management", ""),
        ("bitnami-exit/rabbitmq", "4.3.8", ""),
    ],
)
def test_image_that_may_hold_4_1_or_newer_is_accepted(
    render: Render, repository: str, tag: str, version: str
) -> None:
    image = {"repository": repository, "tag": tag}

    release = render({"broker": {"image": image, "upgradeGuard": {"version": version}}})

    assert f"{repository}:{tag}" in str(release.get("StatefulSet", "broker").body)


def test_custom_image_is_refused_if_its_stated_version_is_before_4_1(render: Render) -> None:
    image = {"repository": "shop/broker", "tag": "7"}

    (refusal,) = refusals(
        render, {"broker": {"image": image, "upgradeGuard": {"version": "3.13.7"}}}
    )

    assert refusal.startswith("broker.upgradeGuard.version is 3.13.7, ")


def test_old_tag_is_ignored_with_an_external_broker(render: Render) -> None:
    broker = {"enabled": False, "image": {"tag": "3.13.7"}}

    release = render({"broker": broker, "externalBroker": {"url": "amqp://user:secret@host/"}})

    assert not release.of_kind("StatefulSet")


@pytest.mark.parametrize("repository", ["bitnami/rabbitmq", "hub/bitnamilegacy/rabbitmq"])
@pytest.mark.parametrize("tag", ["latest", "3.13.7-debian-12-r2", "4.1.3-debian-12-r1"])
def test_bitnamis_image_is_refused_without_advising_a_tag_that_it_lacks(
    render: Render, repository: str, tag: str
) -> None:
    (refusal,) = refusals(render, {"broker": {"image": {"repository": repository, "tag": tag}}})

    assert refusal.startswith(f"broker.image.repository is {repository}, ")
    assert "Remove broker.image" in refusal
    assert "docs/guides/chart/from-bitnami.md" in refusal
