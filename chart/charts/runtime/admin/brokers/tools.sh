#!/bin/bash
# Runs RabbitMQ's command-line tools for tools.py, in a sidecar on the broker's image. The HTTP API
# can't add a replica to a stream, or remove a broker.
#
# Each line of the pipe `requests` names a folder, whose file `command` has NUL-terminated words.
# The answer is in its files `output` and, last, `status`.
umask 077
trap 'exit 0' TERM
cd "$HOME" || exit
[[ -p requests ]] || mkfifo requests
exec 3<>requests

while read -r folder <&3; do
  rm -f .erlang.cookie
  install -m 400 "${SECRETS_DIR:-/run/secrets/rabbitmq}/erlang-cookie" .erlang.cookie
  mapfile -d '' words <"$folder/command" || continue
  "${words[@]}" >"$folder/output" 2>&1 3>&- </dev/null &
  wait $!
  echo $? >"$folder/part"
  mv "$folder/part" "$folder/status"
done
