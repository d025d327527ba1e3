#!/usr/bin/env bash
# Runs real cosign with a key, because keyless signing needs GitHub and Sigstore's servers.
# Signed annotations stand in for the claims of the certificate.
set -euo pipefail
command=$1
shift
if [ "$command" = sign ]; then
  exec "$REAL_COSIGN" sign "$@" --key "$KEYS/cosign.key" --use-signing-config=false --tlog-upload=false \
    --annotations "identity=$GITHUB_SERVER_URL/$GITHUB_WORKFLOW_REF" \
    --annotations oidc-issuer=https://token.actions.githubusercontent.com \
    --annotations "github-workflow-sha=$GITHUB_SHA"
fi
arguments=()
while [ $# -gt 0 ]; do
  case $1 in
    --certificate-*) arguments+=(--annotations "${1#--certificate-}=$2"); shift ;;
    *) arguments+=("$1") ;;
  esac
  shift
done
exec "$REAL_COSIGN" "$command" "${arguments[@]}" --key "$KEYS/cosign.pub" --insecure-ignore-tlog
