"""Mermaid's own parser, installed once from npm."""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path

from chartproof.shell import run
from devcluster.cache import cache_dir, once

MERMAID, JSDOM = "11.17.2", "29.1.1"
# Mermaid's label sanitizer needs a DOM, even for parsing.
SCRIPT = """\
import { JSDOM } from "jsdom";
import { readFileSync } from "node:fs";

const { window } = new JSDOM("");
Object.assign(globalThis, { window, document: window.document });
const { default: mermaid } = await import("mermaid");
const said = [];
for (const text of JSON.parse(readFileSync(process.argv[2], "utf8"))) {
  try {
    said.push((await mermaid.parse(text)).diagramType);
  } catch (error) {
    said.push(String(error.message ?? error));
  }
}
console.log(JSON.stringify(said));
"""


def parsed(diagrams: Sequence[str], folder: Path) -> list[str]:
    """Return each diagram's type, or its parse error.

    `folder` is for temporary files.
    """
    given = folder / "diagrams.json"
    given.write_text(json.dumps(list(diagrams)))
    said: list[str] = json.loads(run(["node", _installed() / "parse.mjs", given]).stdout)
    return said


def _installed() -> Path:
    def install(part: Path) -> None:
        packages = [f"mermaid@{MERMAID}", f"jsdom@{JSDOM}"]
        run(["npm", "install", "--ignore-scripts", "--no-audit", "--prefix", part, *packages])
        (part / "parse.mjs").write_text(SCRIPT)

    return once(cache_dir() / "tools" / f"mermaid-{MERMAID}", install)
