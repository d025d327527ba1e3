"""The tutorial in one shell, on one release: without an image, with one, and with a web app."""

import re
import subprocess
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

import pytest
import yaml

from devcluster.engines.images import build_worker_image, extend_worker_image
from devcluster.engines.node.cluster import NodeCluster
from devcluster.host.forward import free_ports
from devcluster.host.programs import DEFAULT_KUBERNETES
from devcluster.progress import Progress
from devcluster.release.clients import write_clients
from tests.cluster.support.everything import tag
from tests.cluster.support.reader import FULLNAME
from tests.cluster.support.releases import create_target, delete_namespace, wait_for
from tests.support.clones import clone_project
from tests.support.commands import shell_lines
from tests.support.guide import File, read_page, section, steps
from tests.support.shell import Shell

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

PORT_FORWARD = re.compile(r"```sh\nkubectl (port-forward .*)\n```")
# What a real project has besides the tutorial's files.
PACKAGE = ("billing/__init__.py", "billing/taxes/rates.py", "billing/templates/receipt.txt")
PRIVATE_FILES = (".env", ".git/config", "billing/.env.local", "deploy/prod.env", "venv/pyvenv.cfg")


def write_files(text: str, folder: Path) -> None:
    for step in steps(text):
        if isinstance(step, File):
            step.write(folder)


@contextmanager
def port_forward(user: Shell, arguments: str) -> Iterator[None]:
    command = [user.run("command -v kubectl").strip(), *arguments.split()]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout
            assert process.stdout.readline().startswith("Forwarding from")
            yield
        finally:
            process.kill()


def wait_for_log(user: Shell, line: str) -> None:
    wait_for(lambda: line in user.run(f"kubectl logs deploy/{FULLNAME}-consumer"))


def check_image(user: Shell) -> None:
    """Check the files and the user's account, as a program other than `workers` sees them."""
    pods = "kubectl get pods --output name --selector app.kubernetes.io/component=consumer"
    wait_for(lambda: len(user.run(pods).split()) == 1)  # The pod without the image has gone.
    python = f"kubectl exec deploy/{FULLNAME}-consumer --container consumer -- python3 -c"

    listing = 'import pathlib; print(*pathlib.Path().rglob("*"))'
    files = set(user.run(f"{python} '{listing}'").split())
    assert files >= set(PACKAGE)
    assert not files & set(PRIVATE_FILES)

    account = "import getpass, pathlib; print(getpass.getuser(), pathlib.Path.home())"
    assert user.run(f"{python} '{account}'") == "worker /tmp\n"


@pytest.fixture
def user(node_cluster: NodeCluster, tmp_path: Path) -> Iterator[Shell]:
    """Provide a shell in an empty folder, next to a clone with `make up`'s helm and kubectl."""
    target = create_target(node_cluster, "tutorial")
    clone = clone_project(tmp_path / "rabbitmq-workers")
    write_clients(target, DEFAULT_KUBERNETES, clone / "build/devcluster")
    (tmp_path / "shop").mkdir()
    with closing(Shell(tmp_path / "shop")) as shell:
        yield shell
    delete_namespace(target)


def test_tutorial_app_runs_from_its_files_and_then_from_its_image(
    node_cluster: NodeCluster, user: Shell, tmp_path: Path
) -> None:
    page = read_page("getting-started/first-worker.md") + read_page("getting-started/production.md")
    page += "## Web\n" + section(read_page("guides/workers/web-app.md"), "Deploy it")
    context = tmp_path / "context"
    context.mkdir()
    write_files(page, context)
    for name in (*PACKAGE, *PRIVATE_FILES):
        File(name, "").write(context)
    port = free_ports(1)[0]
    page = page.replace("8000:", f"{port}:").replace("localhost:8000", f"localhost:{port}")

    for command in shell_lines(section(page, "1. Install")):
        user.run(command)
    user.run_page(section(page, "2. Write the service"))
    user.run_page(section(page, "4. Test it"))

    user.run_page(section(page, "5. Deploy it"))
    wait_for_log(user, "mailed a receipt for 450 cents")

    user.run_page(section(page, "6. Add a database and a nightly job"))
    wait_for_log(user, "cents in all")

    shop = tmp_path / "shop/shop.py"
    shop.write_text(shop.read_text().replace('"cup": 450', '"cup": 500'))
    user.run_page(section(page, "7. Change it"))
    order = """'{"id": 5, "item": "cup", "quantity": 2}'"""
    user.run(f"kubectl exec deploy/{FULLNAME}-consumer -- workers publish orders {order}")
    wait_for_log(user, "mailed a receipt for 1000 cents")

    production = section(page, "8. Build an image for production")
    image = extend_worker_image(build_worker_image(Progress()), context, Progress())
    node_cluster.load([image])
    (pushed,) = re.findall(r"^docker push (\S+)$", production, re.M)
    tag(node_cluster, image.reference, pushed)
    user.run_page(production)
    deployment = yaml.safe_load(user.run(f"kubectl get deploy/{FULLNAME}-consumer -o yaml"))
    pod = deployment["spec"]["template"]["spec"]
    assert [each["image"] for each in pod["containers"]] == [pushed]
    assert [each["name"] for each in pod["initContainers"]] == ["wait-for-broker"]
    check_image(user)

    user.run(f"kubectl create job --from=cronjob/{FULLNAME}-total by-hand")
    wait_for_log(user, "cents in all")

    tag(node_cluster, image.reference, pushed.replace(":v1", ":v2"))
    deploying, forwarding, ordering = PORT_FORWARD.split(section(page, "Web"))
    user.run_page(deploying)
    with port_forward(user, forwarding):
        user.run_page(ordering)
    wait_for_log(user, "welcomed ada@example.com")
