"""The mistakes in the table of docs/operations/upgrade.md, and a client that makes them."""

import re
import shlex
from dataclasses import dataclass

from devcluster import CHART
from devcluster.release.helm import Target
from tests.cluster.support.release_client import WAIT_OPTIONS, ReleaseClient
from tests.cluster.support.releases import GENTLE_RATE, worker_image_values

# Shortens the wait in upgrades that are expected to time out.
GIVE_UP_SOON = "reconciler.timeoutSeconds=45"
TRAFFIC = f"audit=true,producer.rate={GENTLE_RATE}"


@dataclass(frozen=True)
class Mistake:
    """Wrong values in --set syntax, and a text that Helm's error must contain."""

    sets: str
    message: str
    stops_a_broker: bool = False


NOT_READY = "none is ready with these values"
MISTAKES = {
    "typo": Mistake(
        "broker.extraConfig=management.tcp.idle_timout = 1", "no setting with that name"
    ),
    "missing image": Mistake(
        "broker.image.tag=4.3.66-management,broker.preflight.timeoutSeconds=15",
        "-preflight-4-3-66-management-",
    ),
    "unknown plugin": Mistake("broker.plugins={rabbitmq_shovle}", "image lacks rabbitmq_shovle"),
    "too little memory": Mistake(
        "broker.resources.limits.memory=70Mi,broker.memoryWatermark=65Mi", "less than 256Mi"
    ),
    "missing Secret": Mistake("broker.envFrom[0].secretRef.name=tpyo", "no such Secret"),
    "unfit request": Mistake(
        f"broker.resources.requests.cpu=1000000m,{GIVE_UP_SOON}", NOT_READY, stops_a_broker=True
    ),
    "wrong class": Mistake("broker.persistence.storageClass=fsat", "storageClass"),
}


class Maintainer(ReleaseClient):
    """Upgrades a release without --reuse-values, as if its values were files in a repository."""

    def apply(self, sets: str, *options: str, code: int = 0) -> str:
        """Install or upgrade the release with traffic, and return Helm's output."""
        image = f"--values={worker_image_values(self.target.cluster)}"
        words = ("--install", image, f"--set={TRAFFIC},{sets}", *options)
        return self.helm("upgrade", CHART, *words, code=code)

    def make_and_fix_mistake(self, sets: str, mistake: Mistake) -> None:
        """Upgrade with a mistake, check the error and how many brokers stopped, then undo it."""
        before = self.broker_pods()
        output = self.apply(f"{sets},{mistake.sets}", code=1)
        print(output)
        assert mistake.message in output

        stopped = before.items() - self.broker_pods().items()
        assert len(stopped) == mistake.stops_a_broker
        self.apply(sets, *WAIT_OPTIONS)

    def run_advised_commands(self, output: str, verb: str) -> None:
        """Run each kubectl command that `output` quotes and that contains `verb`."""
        commands = [words for words in re.findall(r"`kubectl ([^`]+)`", output) if verb in words]
        assert commands, output
        for words in commands:
            self.kubectl(*shlex.split(words))


def installed(target: Target, sets: str) -> Maintainer:
    """Install a healthy release, and return its Maintainer."""
    maintainer = Maintainer(target)
    maintainer.apply(sets, *WAIT_OPTIONS)
    return maintainer
