"""The ConfigMaps carry the reconciler's code as it is written."""

from devcluster import CHART


def test_shipped_code_is_its_source(release):
    folder = CHART / "charts/runtime/admin"
    shipped = {
        name: text
        for manifest in release.manifests
        if manifest.body["kind"] == "ConfigMap"
        for name, text in manifest.body["data"].items()
    }

    for file in folder.rglob("*.py"):
        name = ".".join(file.relative_to(folder).parts)
        assert shipped[name].strip() == file.read_text().strip(), name
