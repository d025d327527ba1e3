"""A minimal API client for the start of a cluster, when most requests still fail."""

import ssl
from base64 import b64decode
from contextlib import AbstractContextManager
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import Any
from urllib.parse import quote

import httpx
import yaml

from chartproof.errors import ChartproofError

TIMEOUT_SECONDS = 10
COLLECTIONS = {
    "ClusterRole": "clusterroles",
    "ClusterRoleBinding": "clusterrolebindings",
    "StorageClass": "storageclasses",
    "ValidatingAdmissionPolicy": "validatingadmissionpolicies",
    "ValidatingAdmissionPolicyBinding": "validatingadmissionpolicybindings",
}


class Api(AbstractContextManager["Api"]):
    """A client for a kubeconfig that `pki.kubeconfig` wrote. Use it as a context manager."""

    def __init__(self, kubeconfig: Path) -> None:
        content = yaml.safe_load(kubeconfig.read_text())
        cluster, user = content["clusters"][0]["cluster"], content["users"][0]["user"]
        authority = b64decode(cluster["certificate-authority-data"]).decode()
        context = ssl.create_default_context(cadata=authority)

        with NamedTemporaryFile() as pair:  # The ssl module only loads keys from files.
            pair.write(b64decode(user["client-certificate-data"]))
            pair.write(b64decode(user["client-key-data"]))
            pair.flush()
            context.load_cert_chain(pair.name)

        self._client = httpx.Client(
            base_url=cluster["server"], verify=context, timeout=TIMEOUT_SECONDS, trust_env=False
        )

    def __exit__(self, *_: object) -> None:
        self._client.close()

    @property
    def port(self) -> int | None:
        """The API server's port."""
        return self._client.base_url.port

    def unready_reason(self) -> str | None:
        """Return why the API server isn't ready, or None if it is."""
        try:
            response = self._client.get("/readyz")
        except httpx.HTTPError as error:
            return str(error) or repr(error)
        return None if response.is_success else response.text

    def apply(self, manifest: dict[str, Any]) -> None:
        """Create or update a cluster-scoped object with server-side apply."""
        version, name = manifest["apiVersion"], manifest["metadata"]["name"]
        path = f"/apis/{version}/{COLLECTIONS[manifest['kind']]}/{quote(name)}"
        self._request(
            "PATCH",
            f"{path}?fieldManager=devcluster&force=true",
            content=yaml.safe_dump(manifest),
            headers={"Content-Type": "application/apply-patch+yaml"},
        )

    def get(self, path: str) -> Any:
        """Return the object or list at a path."""
        return self._request("GET", path)

    def create(self, path: str, manifest: dict[str, Any]) -> None:
        """Add an object to the collection at a path."""
        self._request("POST", path, json=manifest)

    def delete(self, path: str) -> None:
        """Delete the object at a path."""
        self._request("DELETE", path)

    def node_unready_reason(self, name: str) -> str | None:
        """Return why a node isn't ready, or None if it is."""
        try:
            response = self._client.get(f"/api/v1/nodes/{name}")
        except httpx.HTTPError as error:
            return str(error) or repr(error)
        if not response.is_success:
            return "it has not joined the cluster"

        for condition in response.json()["status"].get("conditions", []):
            if condition["type"] == "Ready":
                return None if condition["status"] == "True" else str(condition["message"])
        return "it has not reported its status"

    def _request(self, method: str, path: str, **options: Any) -> Any:
        """Return the response's JSON. Raises ChartproofError if the request fails or is refused."""
        try:
            response = self._client.request(method, path, **options)
        except httpx.HTTPError as error:
            raise ChartproofError(f"{method} {path}: {error or repr(error)}") from error
        if not response.is_success:
            raise ChartproofError(f"{method} {path}: {response.status_code} {response.text[:400]}")
        return response.json()
