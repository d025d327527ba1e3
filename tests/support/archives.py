"""Small packaged charts for the publishing tests."""

from pathlib import Path
from tempfile import TemporaryDirectory

import yaml

from chartproof.publish.package import SigningKey, package
from tests.support.keys import OWNER, Key

_TEMPLATE = """\
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ .Release.Name }}}
data: {key: {{ .Values.key | quote }}}
"""


def packed(
    folder: Path,
    name: str = "shop",
    version: str = "1.0.0",
    *,
    key: str = "a",
    signer: Key | None = None,
    **fields: object,
) -> Path:
    """Package a chart with one ConfigMap into `folder`, and return the archive.

    `key` is the ConfigMap's value, `signer` signs the archive, and `fields` go into Chart.yaml.
    """
    with TemporaryDirectory() as made:
        chart = Path(made, name)
        (chart / "templates").mkdir(parents=True)
        body = {"apiVersion": "v2", "name": name, "version": version, **fields}
        (chart / "Chart.yaml").write_text(yaml.safe_dump(body))
        (chart / "values.yaml").write_text(f"key: {key}\n")
        (chart / "templates/map.yaml").write_text(_TEMPLATE)
        signing_key = SigningKey(OWNER, signer.secret) if signer else None
        return package(chart, folder, key=signing_key).path
