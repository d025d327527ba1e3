"""A minimal API client for cluster startup, when most requests still fail."""

import ssl
from base64 import b64decode
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import Any
from urllib.parse import quote

import httpx
import yaml

from chartproof.errors import ChartproofError

TIMEOUT_S = 10
COLLECTIONS = {
    "ClusterRole": "clusterroles",
    "ClusterRoleBinding": "clusterrolebindings",
    "StorageClass": "storageclasses",
}


class Api:
    """A client for a kubeconfig that `pki.kubeconfig` wrote."""

    def __init__(self, kubeconfig: Path) -> None:
        content = yaml.safe_load(kubeconfig.read_text())
        cluster, user = content["clusters"][0]["cluster"], content["users"][0]["user"]
        self._server = httpx.URL(cluster["server"])
        authority = b64decode(cluster["certificate-authority-data"]).decode()
        self._context = ssl.create_default_context(cadata=authority)
        with NamedTemporaryFile() as pair:  # The ssl module only loads keys from files.
            pair.write(b64decode(user["client-certificate-data"]))
            pair.write(b64decode(user["client-key-data"]))
            pair.flush()
            self._context.load_cert_chain(pair.name)

    @property
    def port(self) -> int | None:
        """The API server's port."""
        return self._server.port

    def unready_reason(self) -> str | None:
        """Return why the API server isn't ready, or None if it is."""
        try:
            answer = self._request("GET", "/readyz")
        except httpx.HTTPError as error:
            return str(error) or repr(error)
        return None if answer.is_success else answer.text

    def apply(self, manifest: dict[str, Any]) -> None:
        """Create or update a cluster-scoped object with server-side apply."""
        version, name = manifest["apiVersion"], manifest["metadata"]["name"]
        path = f"/apis/{version}/{COLLECTIONS[manifest['kind']]}/{quote(name)}"
        answer = self._request(
            "PATCH",
            f"{path}?fieldManager=chartproof&force=true",
            content=yaml.safe_dump(manifest),
            headers={"Content-Type": "application/apply-patch+yaml"},
        )
        if not answer.is_success:
            said = f"{answer.status_code} {answer.text[:400]}"
            raise ChartproofError(f"apply {manifest['kind']} {name}: {said}")

    def node_unready_reason(self, name: str) -> str | None:
        """Return why a node isn't ready, or None if it is."""
        try:
            answer = self._request("GET", f"/api/v1/nodes/{name}")
        except httpx.HTTPError as error:
            return str(error) or repr(error)
        if not answer.is_success:
            return "it has not joined the cluster"
        conditions = answer.json()["status"].get("conditions", [])
        ready = next((found for found in conditions if found["type"] == "Ready"), None)
        if ready is None:
            return "it has not reported its status"
        return None if ready["status"] == "True" else str(ready["message"])

    def _request(self, method: str, path: str, **options: Any) -> httpx.Response:
        options |= {"verify": self._context, "timeout": TIMEOUT_S, "trust_env": False}
        return httpx.request(method, self._server.join(path), **options)
