"""Recognizing the snapshots that chartproof 0.5.0 wrote for a document that ends in a text block.

That version left out the newline that Helm adds to each document. A snapshot doesn't say which
version wrote it, and a real change can look the same, so a match never lets a test pass by itself.
"""

import re
from dataclasses import replace

from chartproof import yamlio
from chartproof.chart.rendering.manifest import Manifest

ADVICE = (
    "chartproof 0.5.0 dropped the last newline of a text block that ends a template.",
    "If that version wrote the snapshots, run `chartproof test --migrate`.",
    "It corrects the files that differ only by this newline, and accepts no other change.",
)
_KEEPS_NEWLINES = re.compile(r"[|>]\d?\+")


def without_helms_newline(document: Manifest) -> Manifest:
    """Return a document as 0.5.0 read it."""
    if document.text.endswith("\n") and not _KEEPS_NEWLINES.search(document.text):
        return document  # Another newline makes no difference.
    return replace(document, text=yamlio.dump(yamlio.load(document.text)))
