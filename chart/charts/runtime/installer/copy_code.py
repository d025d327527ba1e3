"""Copies a Secret's volume into a folder. An init container runs this with `python3 -c`."""

import shutil
import sys
from pathlib import Path

# Kubernetes keeps a volume's files in ..data, and links to them.
entries = list(Path(sys.argv[1], "..data").iterdir())
if not entries:
    sys.exit("An upgrade or a rollback has replaced the code of this run. Start a new run.")
for entry in entries:
    copy = shutil.copytree if entry.is_dir() else shutil.copyfile
    copy(entry, Path(sys.argv[2], entry.name))
