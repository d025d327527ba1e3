"""The user, home and files of the official RabbitMQ image (docker-library/rabbitmq).

It differs in two ways, so that many brokers fit on one machine: see ENVIRONMENT and SERVER.
"""

import re

# Debian testing has RabbitMQ 4.3.
SUITE = "forky"
# The broker, and the essential packages that its scripts call.
PACKAGES = (
    *("rabbitmq-server", "base-files", "bash", "coreutils", "dash", "findutils", "grep"),
    *("hostname", "iproute2", "libc-bin", "mawk", "procps", "sed", "util-linux"),
)
USER = 999  # uid and gid
ACCOUNTS = {
    "etc/passwd": "root:x:0:0::/root:/bin/sh\n"
    f"rabbitmq:x:{USER}:{USER}::/var/lib/rabbitmq:/bin/sh\n",
    "etc/group": f"root:x:0:\nrabbitmq:x:{USER}:\n",
}
# Bypass Debian's wrappers, which only accept their own user.
PATH = "/usr/local/sbin:/usr/local/bin:/usr/lib/rabbitmq/bin:/usr/sbin:/usr/bin:/sbin:/bin"
ENVIRONMENT = {
    "PATH": PATH,
    "HOME": "/var/lib/rabbitmq",
    "LANG": "C.UTF-8",
    # Unbound. By default, every broker on this machine pins its busiest thread to the same core.
    "RABBITMQ_SCHEDULER_BIND_TYPE": "u",
}
# Upstream's 4.3 refuses transient queues that aren't exclusive, but Debian's build permits them.
UPSTREAM_DEFAULTS = "deprecated_features.permit.transient_nonexcl_queues = false\n"
FILES = {
    # In both places: a pod may mount its own conf.d, and a broker may name its own rabbitmq.conf.
    "etc/rabbitmq/rabbitmq.conf": UPSTREAM_DEFAULTS,
    "etc/rabbitmq/conf.d/00-upstream.conf": UPSTREAM_DEFAULTS,
    "etc/rabbitmq/enabled_plugins": "[rabbitmq_management,rabbitmq_prometheus].\n",
    # guest may log in from elsewhere, and the log goes to the console
    "etc/rabbitmq/conf.d/10-defaults.conf": "loopback_users.guest = false\nlog.console = true\n",
}
# Before it reads its configuration, RabbitMQ adds its 80 folders to the code path again, uncached.
# Erlang then tries 30,000 files that don't exist. So turn the cache back on once that is done:
# https://www.erlang.org/doc/apps/kernel/code.html#module-code-path-cache
SERVER = """\
#!/bin/sh
cache_code_path='spawn(fun Wait() ->
  case erlang:module_loaded(rabbit_prelaunch_conf) of
    true -> code:set_path(code:get_path(), cache);
    false -> timer:sleep(50), Wait()
  end
end)'
ERL_AFLAGS="-eval '$cache_code_path' $ERL_AFLAGS" exec /usr/lib/rabbitmq/bin/rabbitmq-server "$@"
"""
SCRIPTS = {"usr/local/bin/rabbitmq-server": SERVER}


def is_python(reference: str) -> bool:
    """Return whether a reference names the official Python image, with any registry or tag."""
    return re.search(r"(^|/)python([:@]|$)", reference) is not None


def is_broker(reference: str) -> bool:
    """Return whether a reference names a RabbitMQ image, with any registry or tag."""
    return re.search(r"(^|/)rabbitmq([:@]|$)", reference) is not None
