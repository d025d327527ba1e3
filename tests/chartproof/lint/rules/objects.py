"""Objects that the tests of several rules use."""

_POD = """\
apiVersion: v1
kind: Pod
metadata: {name: web, labels: LABELS}
spec:
  containers:
    - name: main
      image: main:1
      CONTAINER
"""


def pod(container: str = "env: []", labels: str = "{}") -> str:
    """Return a Pod's YAML. `container` is one more line for its only container."""
    return _POD.replace("CONTAINER", container).replace("LABELS", labels)
