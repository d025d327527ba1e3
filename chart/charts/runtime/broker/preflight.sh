#!/bin/bash
# Lets RabbitMQ read its new configuration before any broker restarts with it.
#
# A full boot would start static shovels, which would empty live queues, so this runs only the first
# phase of the boot. An error refuses the upgrade, unless something that only a broker's pod has
# may explain the error. So does a check that doesn't run to its end.
settings=$(dirname "$0")
cd "$(mktemp -d)" || exit
export HOME=$PWD
export RABBITMQ_ADVANCED_CONFIG_FILE=$settings/advanced.config
export RABBITMQ_CONFIG_FILES=$PWD/conf.d
export RABBITMQ_ENABLED_PLUGINS_FILE=$PWD/enabled_plugins
export RABBITMQ_MNESIA_BASE=$PWD
export RABBITMQ_NODENAME=preflight@localhost
# By default, Erlang would size its schedulers and tables for the whole Kubernetes node.
export ERL_MAX_PORTS=1024 RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="+S 1:1" RABBITMQ_CTL_ERL_ARGS="+S 1:1"

# Variables and files exist only in the brokers' pods, so their settings get dummy values.
copy_settings() {
  printf -- '-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n' >dummy.pem
  cp "$settings/enabled_plugins" .
  mkdir conf.d
  for file in "$settings"/*.conf; do
    sed -E -e 's/\$\(ANY_ADDRESS\)/0.0.0.0/; s/\$\([^)]*\)/1/g' \
      -e "s#^([^=]*(file|\.path)[[:blank:]]*=[[:blank:]]*)'?/.*#\1$PWD/dummy.pem#" \
      -e "s#^([^=]*[._]dir[[:blank:]]*=[[:blank:]]*)'?/.*#\1$PWD#" \
      "$file" >"conf.d/${file##*/}"
  done
}

enable_plugins() {
  read -ra plugins < <(tr '[],.' ' ' <"$settings/enabled_plugins")
  rabbitmq-plugins set --offline "${plugins[@]}"
}

# Prints RabbitMQ's output from parsing the settings. Checks the shape of advanced.config first,
# because a wrong shape crashes RabbitMQ without an error that we could recognize.
parse_settings() {
  RABBITMQ_NODE_ONLY=1 RABBITMQ_LOGS=- rabbitmq-server -noinput -eval '
    IsSection = fun({App, Settings}) when is_atom(App), is_list(Settings) -> true; (_) -> false end,
    case file:consult(os:getenv("RABBITMQ_ADVANCED_CONFIG_FILE")) of
      {ok, [Term]} -> is_list(Term) andalso lists:all(IsSection, Term) orelse io:format("wrong shape~n");
      _ -> ok
    end,
    {Result, _} = application:ensure_all_started(rabbitmq_prelaunch),
    io:format("parsed: ~p~n", [Result]),
    halt().'
}

# Picks the errors from the output of parse_settings. Skips those about dummy values or missing
# files, which prove nothing.
find_setting_errors() {
  local variables
  variables=$(sed -nE 's/^[[:blank:]]*([^#[:blank:]=]+)[[:blank:]]*=[^#]*\$\(.*/\1/p' "$settings"/*.conf | tr '\n' ' ')
  sed -nE 's/^[^[]*\[error\] <[0-9.]+> //p' | awk -v variables=" $variables" -v mounts="$MAY_MOUNT_PLUGINS" '
    function report(key, text) { if (!index(variables, " " key " ")) print "- broker.extraConfig: " text }
    /^You.ve tried to set / && !mounts { print "- broker.extraConfig: " $0; hints = 1; next }
    hints && /^  (Did you mean|  [a-z])/ { print; next }
    { hints = 0 }
    /^  - Error transforming datatype for: / { key = $NF; next }
    /^  - / && key { report(key, key ":" substr($0, 4)); key = "" }
    /^  - [^ ]+ invalid, / && !/not exist/ { report($2, substr($0, 5)) }
    /^  - Syntax error in .*90-user/ { sub(/.* after /, ""); report("syntax", "syntax error after " $0) }
    /^Failed to load advanced configuration/ { print "- broker.advancedConfig: expected one Erlang term and a period" }'
}

# Some errors name no setting, so a variable, a file or a mounted plugin may be their cause. If the
# user has none of these, this prints every error in the output of parse_settings.
find_other_errors() {
  local variable='[^#]*\$\(' path="'?/[^[:blank:]#']"
  [[ $MAY_MOUNT_PLUGINS ]] && return
  grep -qE "^[^#=]*=[[:blank:]]*($variable|$path)|^[[:blank:]]*include " "$settings/90-user.conf" && return
  sed -nE 's/^[^[]*\[error\] <[0-9.]+>   - /- broker.extraConfig: /p' | grep -v 'not exist'
}

# BusyBox's tr, in the -alpine images, has no [:print:].
keep_printable() {
  tr -cd ' -~\n'
}

copy_settings
parse_settings >output 2>stderr
grep -qE '^parsed: (ok|error)' output || unfinished=settings
{ [[ $MAY_MOUNT_PLUGINS ]] || enable_plugins; } >plugin-output 2>&1 || unfinished=${unfinished:-plugins}

errors=$(
  sed -n 's/^The following plugins were not found:/- broker.plugins: the image lacks/p' plugin-output
  find_setting_errors <output
  sed -n 's/^wrong shape$/- broker.advancedConfig: expected [{application, [{setting, value}]}]./p' output
)
[[ $errors ]] || errors=$(find_other_errors <output)

if [[ $errors ]]; then
  echo "preflight: upgrade refused; the brokers are unchanged"
  keep_printable <<<"$errors"
  echo "Correct the values, and upgrade again. If they are right, set broker.preflight.enabled to false."
  exit 1
elif [[ $unfinished ]]; then
  echo "preflight: upgrade refused; RabbitMQ ended before it had checked the $unfinished"
  [[ $unfinished == plugins ]] && tail -n 3 plugin-output | keep_printable
  echo "The usual cause is a lack of memory. Raise reconciler.resources.limits.memory, and upgrade again."
  exit 1
elif grep -q '^parsed: ok' output; then
  echo "preflight: RabbitMQ accepts the settings. Their variables and files were not checked"
else
  echo "preflight: the settings were not checked, because RabbitMQ can't read them outside a broker's pod:"
  grep -hE '\[error\] <[0-9.]+> (  - |Error)' output | head -n 5 | keep_printable
fi
