"""The release fits into the Secret in which Helm stores it.

Helm compresses the chart's files, the values and the rendered objects into one Secret, which can
hold 1 MiB. One stray archive or picture can make `helm install` fail. List such files in
.helmignore. Files of subcharts don't count, so large CRDs can move to a subchart's crds/ folder.

The size is an estimate, so a release close to the limit gets a warning.
"""

from collections import Counter
from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.validation.objects import MAX_DATA_BYTES
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.release_size import may_exceed, secret_size, sizes_by_file

SEVERITIES = (Severity.ERROR, Severity.WARNING)

# Go's gzip compresses less than zlib: Helm's Secrets were 0.4 to 2.8% larger than the estimate.
_SAFE_BYTES = MAX_DATA_BYTES * 0.96
_TOO_MANY_BYTES = MAX_DATA_BYTES * 1.01
_NAMED_FILES = 3
_READ_BY_HELM = (
    "Chart.yaml",
    "values.yaml",
    "values.schema.json",
    "templates/",
    "crds/",
    "charts/",
)


def check(release: Release) -> Iterator[Finding]:
    """Report a release that is too large, with its largest files."""
    if not may_exceed(release, _SAFE_BYTES):
        return
    size = secret_size(release)
    if size <= _SAFE_BYTES:
        return

    largest = Counter(sizes_by_file(release)).most_common(_NAMED_FILES)
    shares = [(name.partition("/")[2], round(part / size * 100)) for name, part in largest]
    files = ", ".join(f"{name} ({share}%)" for name, share in shares if share)
    advice = f"Shrink the largest files: {files or 'none stands out'}"
    if others := [name for name, share in shares if share and not name.startswith(_READ_BY_HELM)]:
        advice += f". If no template reads them, list these in .helmignore: {', '.join(others)}"

    yield Finding(
        f"the release takes about {size / MAX_DATA_BYTES:.1f} MiB, and Helm's Secret holds 1 MiB. "
        f"{advice}",
        Severity.ERROR if size > _TOO_MANY_BYTES else Severity.WARNING,
        template=str(release.chart.locate(largest[0][0])),
    )
