"""A PostgreSQL server in a release's namespace."""

import json
import tarfile
from pathlib import Path

from devcluster.engine import Image
from devcluster.engines import oci
from devcluster.engines.node.images import SLIM_ROOT
from tests.cluster.support.probe_pods import RESTRICTED
from tests.cluster.support.release_client import ReleaseClient
from tests.support.postgres import ACCOUNTS, POSTGRES, USER

URL = "postgresql://postgres@database/postgres"
REPOSITORY = "localhost/postgres"
START = """\
initdb --no-sync --auth=trust --locale=C --encoding=UTF8
echo 'host all all all trust' >> "$PGDATA/pg_hba.conf"
exec postgres -h '*' -k '' -c fsync=off
"""


def start_database(client: ReleaseClient, folder: Path) -> None:
    """Start an empty database, which the namespace's pods reach at URL."""
    client.target.cluster.load([_build_image(folder)])

    container = {
        "name": "database",
        "image": f"{REPOSITORY}:{POSTGRES.version}",
        "imagePullPolicy": "Never",
        "command": ["sh", "-ec", START],
        "volumeMounts": [{"name": "data", "mountPath": "/data"}],
        "readinessProbe": {"tcpSocket": {"port": 5432}, "periodSeconds": 2},
        "securityContext": RESTRICTED | {"runAsUser": USER},
    }
    pod = {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": "database", "labels": {"app": "database"}},
        "spec": {"containers": [container], "volumes": [{"name": "data", "emptyDir": {}}]},
    }
    client.kubectl("create", "--filename=-", text=json.dumps(pod))
    client.kubectl("expose", "pod/database", "--port=5432")
    client.kubectl("wait", "pod/database", "--for=condition=Ready", "--timeout=5m")


def execute(client: ReleaseClient, statement: str) -> None:
    """Run an SQL statement."""
    client.kubectl("exec", "database", "--", "psql", "--host=localhost", "--command", statement)


def _build_image(folder: Path) -> Image:
    """Put the tests' PostgreSQL on top of Debian, at the path that it was installed to."""
    prefix = POSTGRES.path().parents[1]
    with tarfile.open(folder / "programs.tar", "w") as programs:
        for parent in reversed(prefix.parents[:-1]):
            programs.addfile(oci.Entry(str(parent).lstrip("/")).header())
        programs.add(prefix)

    accounts = oci.layer(folder / "accounts.tar", [oci.Entry("etc/passwd", ACCOUNTS.encode())])
    layers = [SLIM_ROOT.archive(), folder / "programs.tar", accounts]
    config = {"Env": [f"PATH={prefix}/bin:/usr/bin:/bin", "PGDATA=/data/postgres"]}
    oci.write_archive(folder / "image.tar", f"{REPOSITORY}:{POSTGRES.version}", layers, config)
    return Image(REPOSITORY, POSTGRES.version, folder / "image.tar")
