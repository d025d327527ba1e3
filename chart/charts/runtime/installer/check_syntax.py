"""Reports the syntax errors in a folder's Python files. A hook runs this with `python3 -c`."""

import sys
from pathlib import Path

folder = Path(sys.argv[1])
# Kubernetes keeps a volume's files in ..data, and links to them.
if (folder / "..data").exists():
    folder = (folder / "..data").resolve()
errors = []
for file in sorted(folder.rglob("*.py")):
    path = file.relative_to(folder)
    try:
        compile(file.read_bytes(), path, "exec")
    except SyntaxError as error:
        errors.append(f"{path}:{error.lineno or 1}: {type(error).__name__}: {error.msg}")
if errors:
    advice = (
        f"Correct the code for Python {sys.version_info.major}.{sys.version_info.minor}, which the "
        "workers' image has. Setting workerDefaults.checkCode to false would ship it unchecked."
    )
    sys.exit("\n".join([*errors, advice]))
