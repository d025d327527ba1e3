"""The volume provisioner: a folder per claim, removed with the claim. It can clone claims.

The volumes are `local` ones, because those honor a pod's fsGroup, and `hostPath` ones don't.
"""

import sys
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from chartproof.errors import ChartproofError
from chartproof.shell import run
from devcluster.engines.node.api import Api
from devcluster.engines.node.files import VOLUMES
from devcluster.host.cache import remove

PROVISIONER = "devcluster/folder"
POLL_SECONDS = 1.0
# The annotations through which Kubernetes and an external provisioner communicate.
WANTED_PROVISIONER = "volume.kubernetes.io/storage-provisioner"
SELECTED_NODE = "volume.kubernetes.io/selected-node"
PROVISIONED_BY = "pv.kubernetes.io/provisioned-by"
ALL_VOLUMES = "/api/v1/persistentvolumes"

Object = Mapping[str, Any]


def reconcile(api: Api, folder: Path) -> None:
    """Create the volumes that claims wait for, and delete the released ones."""
    volumes = {volume["metadata"]["name"]: volume for volume in api.get(ALL_VOLUMES)["items"]}
    for claim in api.get("/api/v1/persistentvolumeclaims")["items"]:
        if needs_volume(claim) and volume_name(claim) not in volumes:
            try:
                _provision(api, claim, folder)
            except ChartproofError as error:  # One claim must not hold up the others.
                sys.stderr.write(f"volumes: {claim['metadata']['name']}: {error}\n")

    for name, volume in volumes.items():
        if is_released(volume):
            remove(folder / name)
            api.delete(f"{ALL_VOLUMES}/{name}")


def needs_volume(claim: Object) -> bool:
    """Return whether a claim for this provisioner is unbound, and has a node selected."""
    annotations = claim["metadata"].get("annotations", {})
    if annotations.get(WANTED_PROVISIONER) != PROVISIONER:
        return False
    return SELECTED_NODE in annotations and not claim["spec"].get("volumeName")


def is_released(volume: Object) -> bool:
    """Return whether a volume from this provisioner has lost its claim, and should be deleted."""
    return bool(
        volume["metadata"].get("annotations", {}).get(PROVISIONED_BY) == PROVISIONER
        and volume["spec"]["persistentVolumeReclaimPolicy"] == "Delete"
        and volume["status"].get("phase") == "Released"
    )


def volume_name(claim: Object) -> str:
    """Return the name of a claim's volume and folder."""
    return f"pvc-{claim['metadata']['uid']}"


def _provision(api: Api, claim: Object, folder: Path) -> None:
    name, metadata, spec = volume_name(claim), claim["metadata"], claim["spec"]
    storage_class = api.get(f"/apis/storage.k8s.io/v1/storageclasses/{spec['storageClassName']}")

    if source := spec.get("dataSource"):
        claims = f"/api/v1/namespaces/{metadata['namespace']}/persistentvolumeclaims"
        original = folder / volume_name(api.get(f"{claims}/{source['name']}"))
        run(["cp", "--archive", "--no-target-directory", original, folder / name])
    (folder / name).mkdir(exist_ok=True)
    (folder / name).chmod(0o777)  # Pods without fsGroup need to write too.

    on_selected_node = {
        "key": "kubernetes.io/hostname",
        "operator": "In",
        "values": [metadata["annotations"][SELECTED_NODE]],
    }
    volume = {
        "metadata": {"name": name, "annotations": {PROVISIONED_BY: PROVISIONER}},
        "spec": {
            "claimRef": {key: metadata[key] for key in ("namespace", "name", "uid")},
            "storageClassName": spec["storageClassName"],
            "persistentVolumeReclaimPolicy": storage_class["reclaimPolicy"],
            "accessModes": spec["accessModes"],
            "capacity": spec["resources"]["requests"],
            "local": {"path": f"{VOLUMES}/{name}"},
            "nodeAffinity": {
                "required": {"nodeSelectorTerms": [{"matchExpressions": [on_selected_node]}]}
            },
        },
    }
    api.create(ALL_VOLUMES, volume)


def main() -> None:
    """Provision volumes forever. The arguments are a kubeconfig and the folder of volumes."""
    kubeconfig, folder = map(Path, sys.argv[1:])
    with Api(kubeconfig) as api:
        while True:
            try:
                reconcile(api, folder)
            except (ChartproofError, OSError) as error:
                sys.stderr.write(f"volumes: {error}\n")
            time.sleep(POLL_SECONDS)


if __name__ == "__main__":
    main()
