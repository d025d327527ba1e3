"""Pieces of templates for inline charts."""

CRASH = '{{ include "missing" . }}'


def when(condition: str, body: str) -> str:
    return f"{{{{ if {condition} }}}}\n{body}\n{{{{ end }}}}\n"


def pod(container: str) -> str:
    spec = f"spec:\n  containers:\n  - name: a\n    image: a:1\n    {container}"
    return f"apiVersion: v1\nkind: Pod\nmetadata: {{name: a}}\n{spec}"


BAD_MOUNT = pod("volumeMounts: [{name: data, mountPath: /data}]")
