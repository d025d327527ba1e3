"""Render options."""

from dataclasses import dataclass, field


@dataclass(frozen=True)
class RenderOptions:
    """Release and cluster settings for a render, with the defaults of `helm template`.

    `kube_version` is the cluster's version, and `api_versions` extend the built-in APIs.
    `is_upgrade` sets `.Release.IsUpgrade` instead of `.Release.IsInstall`. `objects` are JSON
    documents for `lookup` to find. `case` only names the render if it exceeds a limit.

    Example:
        >>> options = RenderOptions(release="demo", namespace="staging")
        >>> render(chart, options=options).get("Service", "shop").name
        'demo-shop'
    """

    release: str = "release-name"
    namespace: str = "default"
    kube_version: str | None = None
    api_versions: tuple[str, ...] = ()
    is_upgrade: bool = False
    objects: tuple[str, ...] = ()
    revision: int = 1
    case: str = field(default="", compare=False, repr=False)
