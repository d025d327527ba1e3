"""`make chaos SECONDS=600 SEED=1`: injects random faults into a release on three nodes.

The seed selects the faults and their targets. `FAULTS="upgrade stop-node"` names the faults
instead. The last line of output is JSON.

Exits with 1 if a message was lost, dead-lettered or delivered twice without being marked as a
possible duplicate, or if the release didn't recover.
"""

import argparse
import json
import shutil
import sys
from pathlib import Path
from random import Random

from chartproof.errors import ChartproofError
from devcluster.release.ledger import Result, format_result
from tests.benchmarks.chaos.experiment import Experiment
from tests.benchmarks.chaos.faults import FAULTS, draw_faults
from tests.benchmarks.chaos.picture import draw
from tests.benchmarks.chaos.release import Release
from tests.benchmarks.chaos.timeline import Timeline
from tests.cluster.support.node_logs import log_files
from tests.cluster.support.nodes import private_cluster
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import create_target

NAME = "chaos"
RATE = 800
"""Messages a second from our producers. The plain clients add up to 10."""
OUTPUT = Path("build/chaos")


def main() -> int:
    """Run the experiment on a separate cluster, and return the exit code."""
    options = parse_arguments()
    random = Random(options.seed)  # noqa: S311 - no secret
    # Use a second random generator, so that the order of the faults doesn't depend on how many
    # random numbers each fault uses.
    faults = options.faults or draw_faults(Random(options.seed))  # noqa: S311
    OUTPUT.mkdir(parents=True, exist_ok=True)
    has_recovered = True
    with private_cluster(NAME) as cluster:
        release = Release(cluster, ReleaseClient(create_target(cluster, NAME)))
        release.install(RATE)
        experiment = Experiment(release, random)
        with experiment.observing():
            try:
                experiment.inject(faults, options.seconds)
            except AssertionError as error:
                has_recovered = False
                print(f"The release did not recover: {error}")
                print(release.client.kubectl("get", "pods", "--output=wide"))
            result = experiment.settle()
        has_failed = result.handled < result.confirmed or result.unmarked_duplicates > 0
        has_failed |= not has_recovered
        if has_failed:
            save_logs(release, OUTPUT / f"seed-{options.seed}-logs")
    report(experiment.timeline, result, options.seed)
    return int(has_failed)


def parse_arguments() -> argparse.Namespace:
    """Read the command line, or exit with 2."""
    parser = argparse.ArgumentParser(prog="make chaos")
    parser.add_argument("seconds", type=float, metavar="SECONDS")
    parser.add_argument("seed", type=int, metavar="SEED")
    parser.add_argument("faults", nargs="*", metavar="FAULTS")
    options = parser.parse_args()
    if unknown := [fault for fault in options.faults if fault not in FAULTS]:
        parser.error(f"FAULTS: found {unknown[0]!r}, expected any of {', '.join(FAULTS)}")
    return options


def save_logs(release: Release, folder: Path) -> None:
    """Copy the pods' logs to `folder`, before they are deleted with the cluster."""
    shutil.rmtree(folder, ignore_errors=True)
    for pod in {path.parents[1] for path in log_files(release.cluster.layout, NAME, ["*"])}:
        shutil.copytree(pod, folder / pod.name)
    print(f"Logs: {folder}")


def report(timeline: Timeline, result: Result, seed: int) -> None:
    """Print a table of the faults, draw the timeline, and print the totals as JSON."""
    print(f"\n{'fault':20}{'recovered after':>17}{'longest stall':>15}")
    for band in timeline.bands:
        stall = timeline.longest_stall(band)
        print(f"{band.fault:20}{band.end - band.start:15.0f} s{stall:13.1f} s")
    picture = OUTPUT / f"seed-{seed}.svg"
    draw(timeline, f"{result.confirmed:,} messages confirmed, {result.lost:,} lost", picture)
    print(f"\n{format_result(result)}\nTimeline: {picture}")
    figures = {
        "confirmed": result.confirmed,
        "handled": result.handled,
        "lost": result.lost,
        "unmarked_duplicates": result.unmarked_duplicates,
        "faults": len(timeline.bands),
        "longest_stall_s": round(timeline.longest_stall(), 1),
    }
    print(json.dumps(figures))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except ChartproofError as error:
        sys.exit(str(error))
