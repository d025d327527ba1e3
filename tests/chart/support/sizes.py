"""The size of an object under a client-side `kubectl apply`, which is also Argo CD's default."""

import json

from chartproof import Manifest

ANNOTATION_BYTES = 256 * 1024
"""What the API server allows for all of an object's annotations."""


def spare_bytes(manifest: Manifest) -> int:
    """Return how much an object may grow until its JSON no longer fits into an annotation."""
    text = json.dumps(manifest.body, separators=(",", ":"), ensure_ascii=False)
    # Go's JSON encoder writes each of <, > and & as an escape of six bytes.
    return ANNOTATION_BYTES - len(text.encode()) - 5 * sum(map(text.count, "<>&"))
