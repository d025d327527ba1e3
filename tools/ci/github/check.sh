#!/bin/bash
# Runs every check that action.yml enables, even if an earlier one fails.
set -euo pipefail

selection=()
if [[ $CHANGED_SINCE ]]; then
  selection+=(--changed-since "$CHANGED_SINCE")
fi
selection+=(--)
while read -r chart; do
  [[ -z $chart ]] || selection+=("$chart")
done <<<"$CHARTS"

failed=()
check() { # Runs a chartproof command with its options, and records a failure.
  chartproof "$@" "${selection[@]}" || failed+=("$1")
}

check dependencies
[[ $LINT != true ]] || check lint --strict --output github
[[ $TEST != true ]] || check test
if [[ $DIFF == true && $CHANGED_SINCE ]]; then
  check diff --output markdown >"$RUNNER_TEMP/chartproof-diff.md"
  cat "$RUNNER_TEMP/chartproof-diff.md" >>"$GITHUB_STEP_SUMMARY"
  [[ ${failed[*]} != *diff ]] || echo "The report of chartproof diff is in the job summary."
fi

if ((${#failed[@]} > 0)); then
  echo "chartproof failed in: ${failed[*]}"
  exit 1
fi
