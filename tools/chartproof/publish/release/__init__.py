"""Releases a chart. A rerun resumes from the existing commit, tag and archive."""

from chartproof.publish.release.run import Signing, release

__all__ = ["Signing", "release"]
