#!/bin/bash
# Posts the upgrade diff on the pull request, or updates the comment of an earlier run.
set -euo pipefail

diff=$RUNNER_TEMP/chartproof-diff.md
[[ $PULL_REQUEST && -s $diff ]] || exit 0

marker='<!-- chartproof action -->'
body=$RUNNER_TEMP/chartproof-comment.md
# GitHub allows at most 65,536 characters in a comment.
{ echo "$marker" && head -c 65000 "$diff"; } >"$body"

issues=repos/$GITHUB_REPOSITORY/issues
own_comment_ids=".[] | select(.user.type == \"Bot\" and (.body | startswith(\"$marker\"))) | .id"
post() {
  local earlier
  earlier=$(gh api --paginate "$issues/$PULL_REQUEST/comments" --jq "$own_comment_ids" | tail -n 1) || return
  if [[ $earlier ]]; then
    gh api --silent --method PATCH "$issues/comments/$earlier" --field "body=@$body"
  else
    gh api --silent --method POST "$issues/$PULL_REQUEST/comments" --field "body=@$body"
  fi
}
post || echo "::warning::chartproof can't comment, as on pull requests from forks. See the job summary."
