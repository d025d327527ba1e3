"""What there is to see while a first Kubernetes is built: the release as processes."""

from __future__ import annotations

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
    """Run a release as processes, and tell how many messages flow while the block lasts.

    The processes are left running: what comes after them ends them. Where the block raises, it is
    said that they run. One that cannot run so is no error, as it is only to be seen meanwhile.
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
