"""A cluster's keys, certificates and kubeconfigs."""

import base64
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from ipaddress import IPv4Address
from pathlib import Path

import yaml
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    NoEncryption,
    PrivateFormat,
    PublicFormat,
)
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from devcluster.engines.node.layout import DOMAIN, FIRST_SERVICE, ClusterLayout
from devcluster.host.forward import LOOPBACK

LIFETIME = timedelta(days=365)
CLOCK_SKEW = timedelta(hours=1)
ADMINISTRATORS = "system:masters"
Hosts = Sequence[str | IPv4Address]


class Authority:
    """A certificate authority. It writes FILE.crt, but never its own key."""

    def __init__(self, folder: Path, file: str, name: str) -> None:
        self._folder = folder
        self._key = ec.generate_private_key(ec.SECP256R1())
        self._name = _subject(name)
        certificate = self._certificate(self._name, self._key, is_authority=True)
        (folder / f"{file}.crt").write_bytes(certificate.public_bytes(Encoding.PEM))

    def issue(self, file: str, user: str, groups: Sequence[str] = (), hosts: Hosts = ()) -> None:
        """Write FILE.key and FILE.crt for a client, or for a server if there are `hosts`."""
        key = ec.generate_private_key(ec.SECP256R1())
        certificate = self._certificate(_subject(user, groups), key, hosts=hosts)
        save_secret(self._folder / f"{file}.key", _private_pem(key))
        (self._folder / f"{file}.crt").write_bytes(certificate.public_bytes(Encoding.PEM))

    def _certificate(
        self,
        subject: x509.Name,
        key: ec.EllipticCurvePrivateKey,
        *,
        is_authority: bool = False,
        hosts: Hosts = (),
    ) -> x509.Certificate:
        """Sign a certificate with the RFC 5280 extensions that Python requires."""
        now = datetime.now(UTC)
        issuer_key, public_key = self._key.public_key(), key.public_key()
        usage = x509.KeyUsage(
            digital_signature=True,
            key_cert_sign=is_authority,
            crl_sign=is_authority,
            content_commitment=False,
            key_encipherment=False,
            data_encipherment=False,
            key_agreement=False,
            encipher_only=False,
            decipher_only=False,
        )
        constraints = x509.BasicConstraints(is_authority, 0 if is_authority else None)

        builder = (
            x509.CertificateBuilder()
            .subject_name(subject)
            .issuer_name(self._name)
            .public_key(public_key)
            .serial_number(x509.random_serial_number())
            .not_valid_before(now - CLOCK_SKEW)
            .not_valid_after(now + LIFETIME)
            .add_extension(x509.SubjectKeyIdentifier.from_public_key(public_key), critical=False)
            .add_extension(
                x509.AuthorityKeyIdentifier.from_issuer_public_key(issuer_key), critical=False
            )
            .add_extension(constraints, critical=True)
            .add_extension(usage, critical=True)
        )

        if not is_authority:
            purpose = ExtendedKeyUsageOID.SERVER_AUTH if hosts else ExtendedKeyUsageOID.CLIENT_AUTH
            builder = builder.add_extension(x509.ExtendedKeyUsage([purpose]), critical=False)
        if hosts:
            names = [
                x509.DNSName(host) if isinstance(host, str) else x509.IPAddress(host)
                for host in hosts
            ]
            builder = builder.add_extension(x509.SubjectAlternativeName(names), critical=False)
        return builder.sign(self._key, hashes.SHA256())


def make_pki(cluster: ClusterLayout, folder: Path) -> None:
    """Write every key and certificate of a cluster into `folder`.

    The front proxy has a separate CA, because its certificate can impersonate any user.
    """
    folder.mkdir(parents=True)
    authority = Authority(folder, "ca", f"{cluster.name}-ca")

    api_names = ["kubernetes", "kubernetes.default", "kubernetes.default.svc"]
    api_names += [f"kubernetes.default.svc.{DOMAIN}", "localhost"]
    api_addresses = map(IPv4Address, (FIRST_SERVICE, cluster.node(1).address, LOOPBACK))
    authority.issue("apiserver", "kube-apiserver", hosts=[*api_names, *api_addresses])

    authority.issue("admin", "admin", [ADMINISTRATORS])
    authority.issue("apiserver-kubelet", "kube-apiserver-kubelet", [ADMINISTRATORS])
    for component in ("controller-manager", "scheduler", "proxy"):
        authority.issue(component, f"system:kube-{component}")
    for component in ("dns", "storage"):
        authority.issue(component, f"devcluster:{component}")

    for node in cluster.nodes():
        authority.issue(f"{node.name}-kubelet", f"system:node:{node.name}", ["system:nodes"])
        hosts: Hosts = [node.name, IPv4Address(node.address)]
        authority.issue(f"{node.name}-serving", node.name, hosts=hosts)

    front = Authority(folder, "front-proxy-ca", f"{cluster.name}-front-proxy-ca")
    front.issue("front-proxy", "front-proxy-client")

    # For service-account tokens.
    key = ec.generate_private_key(ec.SECP256R1())
    save_secret(folder / "service-account.key", _private_pem(key))
    public = key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo)
    (folder / "service-account.pub").write_bytes(public)


def save_secret(file: Path, content: bytes) -> None:
    """Write a file that only its owner can read."""
    file.touch(mode=0o600)
    file.write_bytes(content)


def kubeconfig(pki: Path, user: str, server: str, context: str) -> str:
    """Return a self-contained kubeconfig for USER.crt and USER.key. `server` is HOST:PORT."""
    cluster = {"server": f"https://{server}", "certificate-authority-data": _data(pki / "ca.crt")}
    credentials = {
        "client-certificate-data": _data(pki / f"{user}.crt"),
        "client-key-data": _data(pki / f"{user}.key"),
    }
    return yaml.safe_dump(
        {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": context, "cluster": cluster}],
            "users": [{"name": user, "user": credentials}],
            "contexts": [{"name": context, "context": {"cluster": context, "user": user}}],
            "current-context": context,
        },
        sort_keys=False,
    )


def _data(file: Path) -> str:
    return base64.b64encode(file.read_bytes()).decode()


def _private_pem(key: ec.EllipticCurvePrivateKey) -> bytes:
    return key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())


def _subject(name: str, groups: Sequence[str] = ()) -> x509.Name:
    organizations = [x509.NameAttribute(NameOID.ORGANIZATION_NAME, group) for group in groups]
    return x509.Name([*organizations, x509.NameAttribute(NameOID.COMMON_NAME, name)])
