"""Runs the release as processes while Kubernetes is built for the first time."""

from collections.abc import Iterator
from contextlib import contextmanager
from threading import Event, Thread

from chartproof.chart.release import Release
from chartproof.cluster.processes.engine import ProcessesEngine
from chartproof.cluster.progress import Progress
from chartproof.cluster.proof import prove, recording
from chartproof.errors import ChartproofError

PAUSE_S = 5.0
STILL_RUNS = (
    "The release still runs as processes: `chartproof logs` shows its output, "
    "`chartproof down` stops it."
)


@contextmanager
def preview(
    engine: ProcessesEngine, release: Release, command: str, progress: Progress
) -> Iterator[None]:
    """Run a release as processes, and repeat its `prove` command until the block ends.

    The caller stops the processes. If they can't start, the block runs without a preview.
    """
    try:
        engine.run(release, progress)
    except ChartproofError as error:
        progress.note(f"cannot run as processes meanwhile: {error}")
        engine.stop()
        yield
        return
    over = Event()
    with recording(engine) as logs:

        def repeat() -> None:
            with progress.stage("meanwhile, as processes") as show:
                while not over.is_set():
                    prove(command, release, logs, show, stop=over)
                    over.wait(PAUSE_S)

        thread = Thread(target=repeat)
        thread.start()
        try:
            yield
        except BaseException:
            progress.note(STILL_RUNS)
            raise
        finally:
            over.set()
            thread.join()
