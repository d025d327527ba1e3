"""A release with certificates from cert-manager, and passwords from an existing Secret."""

from base64 import b64decode, b64encode
from collections.abc import Iterator

import pytest
import yaml
from cryptography import x509
from kr8s.objects import Pod, Secret, new_class

from devcluster.engine import Cluster
from devcluster.release.helm import Target
from devcluster.release.watch import Watch, connect
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support import addons
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import (
    GENTLE_RATE,
    create_target,
    delete_namespace,
    helm,
    wait_for,
    worker_image_values,
)
from tests.cluster.support.rotation import rotate_password_without_loss
from tests.support.commands import inline_code
from tests.support.guide import read_page
from tests.support.tools import HELM4

pytestmark = [pytest.mark.slow, pytest.mark.extended, pytest.mark.needs("cluster", "helm4")]

CHART = REPOSITORY / "chart"
NAMESPACE = "certified"
FULLNAME = f"{NAMESPACE}-rabbitmq-workers"
SERVER = f"{FULLNAME}-broker-tls"
MOUNTED = "/run/secrets/broker-tls"
API = "cert-manager.io/v1"
Certificate = new_class("Certificate", API, namespaced=True)
Issuer = new_class("Issuer", API, namespaced=True)

# A self-signed CA in the release's namespace, and an Issuer that signs with it.
AUTHORITY = [
    (Issuer, "itself", {"selfSigned": {}}),
    (
        Certificate,
        "authority",
        {
            "isCA": True,
            "commonName": "authority",
            "secretName": "authority",
            "privateKey": {"algorithm": "ECDSA", "size": 256},
            "issuerRef": {"name": "itself"},
        },
    ),
    (Issuer, "authority", {"ca": {"secretName": "authority"}}),
]
EXISTING = "credentials"
CREDENTIALS = {
    "username": "admin",
    "password": "first-of-all",
    "worker-username": "worker",
    "worker-password": "first",
    "erlang-cookie": "COOKIE",
}
VALUES = {
    "audit": True,
    "producer": {"rate": GENTLE_RATE},
    "broker": {
        "tls": {
            "enabled": True,
            "source": "certManager",
            "certManager": {"issuerRef": {"name": "authority", "kind": "Issuer"}},
            "verifyClients": True,
        },
        "auth": {"existingSecret": EXISTING},
    },
}
# Connects with a client certificate, verifies the broker, and prints the broker's certificate.
PRINT_CERTIFICATE = f"""\
import socket, ssl
host = "{FULLNAME}-broker"
context = ssl.create_default_context(cafile="{MOUNTED}/ca.crt")
context.load_cert_chain("{MOUNTED}/tls.crt", "{MOUNTED}/tls.key")
with socket.create_connection((host, 5671), 10) as plain:
    with context.wrap_socket(plain, server_hostname=host) as encrypted:
        print(ssl.DER_cert_to_PEM_cert(encrypted.getpeercert(True)))
"""


@pytest.fixture(scope="module")
def target(cluster: Cluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Target]:
    """Install a CA, and a release whose broker and worker certificates that CA signs."""
    target = create_target(cluster, NAMESPACE)
    values = tmp_path_factory.mktemp("certified") / "values.yaml"
    values.write_text(yaml.safe_dump(VALUES))
    api = connect(cluster.kubeconfig, None)
    metadata = {"name": EXISTING, "namespace": NAMESPACE}
    Secret({"metadata": metadata, "stringData": CREDENTIALS}, api=api).create()
    with addons.cert_manager(cluster):
        for kind, name, spec in AUTHORITY:
            metadata = {"name": name, "namespace": NAMESPACE}
            kind({"metadata": metadata, "spec": spec}, api=api).create()
        words = ("-f", worker_image_values(cluster), "-f", values, "--wait")
        helm(HELM4, cluster, NAMESPACE, "install", NAMESPACE, CHART, *words)
        yield target
        delete_namespace(target)


def is_ready(watch: Watch, name: str) -> bool:
    """Return whether a Certificate has the condition Ready."""
    (found,) = watch.api.get(Certificate, name, namespace=NAMESPACE)
    conditions = found.raw.get("status", {}).get("conditions", [])
    ready = {"type": "Ready", "status": "True"}.items()
    return any(ready <= condition.items() for condition in conditions)


def issued(watch: Watch) -> str:
    """Return the brokers' certificate that cert-manager has issued last, as PEM."""
    (found,) = watch.api.get(Secret, SERVER, namespace=NAMESPACE)
    return b64decode(found.raw["data"]["tls.crt"]).decode()


def served(watch: Watch) -> str:
    """Return the certificate that the broker presents to a consumer, as PEM."""
    consumer = watch.pods("app.kubernetes.io/component=consumer")[0]
    result = Pod(dict(consumer), api=watch.api).exec(
        ["python", "-c", PRINT_CERTIFICATE], container="consumer"
    )
    return str(result.stdout.decode())


def test_the_certificates_are_ready_and_for_the_names_that_clients_use(target: Target) -> None:
    watch = Watch(target)
    assert is_ready(watch, SERVER)
    assert is_ready(watch, f"{FULLNAME}-broker-client-tls")
    certificate = x509.load_pem_x509_certificate(issued(watch).encode())
    names = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    assert f"{FULLNAME}-broker" in names.get_values_for_type(x509.DNSName)


def test_the_expiry_alerts_command_shows_the_state_of_the_certificate(target: Target) -> None:
    typed = inline_code(read_page("operations/alerts.md"))
    (command,) = (it for it in typed if it.startswith("kubectl") and "certificate" in it)

    printed = ReleaseClient(target).kubectl(*command.split()[1:])

    assert SERVER in printed
    assert "Certificate is up to date and has not expired" in printed


def test_the_broker_serves_what_cert_manager_issued_to_workers_that_verify_it(
    target: Target,
) -> None:
    watch = Watch(target)
    assert served(watch).strip() == issued(watch).strip()
    assert "Succeeded" in helm(HELM4, target.cluster, NAMESPACE, "test", NAMESPACE)


def test_changed_password_in_the_existing_secret_is_followed_without_a_restart(
    target: Target,
) -> None:
    secret = Secret.get(EXISTING, namespace=NAMESPACE, api=Watch(target).api)
    changed = {"data": {"worker-password": b64encode(b"second").decode()}}
    rotate_password_without_loss(target, lambda: secret.patch(changed), "second")


def test_a_renewed_certificate_is_served_without_a_restart(target: Target) -> None:
    watch = Watch(target)
    before = issued(watch)
    pods = {pod.name: pod.restarts for pod in watch.statuses()}
    # Request a renewal in the same way as `cmctl renew`.
    renew = {"type": "Issuing", "status": "True", "reason": "Renewal", "message": "by a test"}
    (certificate,) = watch.api.get(Certificate, SERVER, namespace=NAMESPACE)
    conditions = certificate.raw["status"]["conditions"]
    certificate.patch({"status": {"conditions": [*conditions, renew]}}, subresource="status")
    wait_for(lambda: issued(watch) != before and is_ready(watch, SERVER))
    wait_for(lambda: served(watch).strip() == issued(watch).strip())
    assert {pod.name: pod.restarts for pod in watch.statuses()} == pods
