"""Certificates and kubeconfig files of the embedded nodes."""

import json
import ssl
import stat
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from ipaddress import ip_address
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID
from cryptography.x509.verification import PolicyBuilder, Store

from devcluster.engines.node.api import Api
from devcluster.engines.node.layout import ClusterLayout
from devcluster.engines.node.pki import kubeconfig, make_pki


@pytest.fixture(scope="module")
def pki(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Provide the keys and certificates of a cluster."""
    folder = tmp_path_factory.mktemp("cluster") / "pki"
    make_pki(ClusterLayout("testing", folder.parent), folder)
    return folder


def certificate(file: Path) -> x509.Certificate:
    """Read a certificate."""
    return x509.load_pem_x509_certificate(file.read_bytes())


def names(subject: x509.Name, kind: x509.ObjectIdentifier) -> list[str]:
    """Return the values of one attribute in a certificate's subject."""
    return [str(attribute.value) for attribute in subject.get_attributes_for_oid(kind)]


@pytest.mark.parametrize(
    "host", ["kubernetes.default.svc", "localhost", "10.96.0.1", "10.89.0.1", "127.0.0.1"]
)
def test_the_api_server_is_trusted_under_each_of_its_names(pki: Path, host: str) -> None:
    authority, server = certificate(pki / "ca.crt"), certificate(pki / "apiserver.crt")
    trusting = PolicyBuilder().store(Store([authority]))

    name = x509.IPAddress(ip_address(host)) if host[0].isdigit() else x509.DNSName(host)
    chain = trusting.build_server_verifier(name).verify(server, [])

    assert chain == [server, authority]


def test_kubelet_certificate_has_the_name_that_the_node_authorizer_expects(pki: Path) -> None:
    found = certificate(pki / "node2-kubelet.crt")

    found.verify_directly_issued_by(certificate(pki / "ca.crt"))
    assert names(found.subject, NameOID.COMMON_NAME) == ["system:node:node2"]
    assert names(found.subject, NameOID.ORGANIZATION_NAME) == ["system:nodes"]


def test_a_client_certificate_cannot_serve(pki: Path) -> None:
    usage = certificate(pki / "admin.crt").extensions.get_extension_for_class(x509.ExtendedKeyUsage)
    assert list(usage.value) == [ExtendedKeyUsageOID.CLIENT_AUTH]


def test_the_front_proxy_has_an_authority_of_its_own(pki: Path) -> None:
    found = certificate(pki / "front-proxy.crt")

    found.verify_directly_issued_by(certificate(pki / "front-proxy-ca.crt"))
    with pytest.raises(ValueError, match="Issuer"):
        found.verify_directly_issued_by(certificate(pki / "ca.crt"))


def test_only_the_owner_can_read_a_key(pki: Path) -> None:
    keys = list(pki.glob("*.key"))

    assert len(keys) > 10
    assert {stat.S_IMODE(key.stat().st_mode) for key in keys} == {0o600}


class Handler(BaseHTTPRequestHandler):
    """An unready API server that echoes the client's certificate."""

    def do_GET(self) -> None:
        assert isinstance(self.connection, ssl.SSLSocket)
        asks = str(self.connection.getpeercert())
        node = {"status": {"conditions": [{"type": "Ready", "status": "False", "message": asks}]}}
        self.send_response(500 if self.path == "/readyz" else 200)
        self.end_headers()
        self.wfile.write(json.dumps(node).encode())

    def log_message(self, *_: object) -> None:
        """Suppress request logging."""


def test_kubeconfig_has_the_api_server_and_the_users_certificate(pki: Path, tmp_path: Path) -> None:
    trusting = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=pki / "ca.crt")
    trusting.verify_mode = ssl.CERT_REQUIRED
    trusting.load_cert_chain(pki / "apiserver.crt", pki / "apiserver.key")
    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.socket = trusting.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever).start()
        text = kubeconfig(pki, "admin", f"127.0.0.1:{server.server_port}", "testing")
        (tmp_path / "config").write_text(text)
        api = Api(tmp_path / "config")
        assert api.port == server.server_port
        assert "system:masters" in str(api.node_unready_reason("node1"))
        assert api.unready_reason()
        server.shutdown()
    assert "refused" in str(api.unready_reason())
