"""The settings that our Debian-based stand-in copies from the official RabbitMQ image.

The source is docker-library/rabbitmq, and README.md lists how the stand-in differs. Don't work
around a broker's problem here: the tests would then pass although the chart lacks the fix.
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
# /usr/lib/rabbitmq/bin precedes Debian's wrapper scripts, which accept only Debian's own user.
PATH = "/usr/local/sbin:/usr/local/bin:/usr/lib/rabbitmq/bin:/usr/sbin:/usr/bin:/sbin:/bin"
ENVIRONMENT = {
    "PATH": PATH,
    "HOME": "/var/lib/rabbitmq",
    "LANG": "C.UTF-8",
    # Makes rabbitmq-server exec Erlang, which is then process 1 and gets SIGTERM itself.
    "RUNNING_UNDER_SYSTEMD": "true",
}
# Upstream's 4.3 refuses transient queues that aren't exclusive, but Debian's build permits them.
UPSTREAM_DEFAULTS = "deprecated_features.permit.transient_nonexcl_queues = false\n"
FILES = {
    # Set the defaults twice: a pod may mount over conf.d, or a broker use another rabbitmq.conf.
    "etc/rabbitmq/rabbitmq.conf": UPSTREAM_DEFAULTS,
    "etc/rabbitmq/conf.d/00-upstream.conf": UPSTREAM_DEFAULTS,
    "etc/rabbitmq/enabled_plugins": "[rabbitmq_management,rabbitmq_prometheus].\n",
    # guest may log in from elsewhere, and the log goes to the console
    "etc/rabbitmq/conf.d/10-defaults.conf": "loopback_users.guest = false\nlog.console = true\n",
}


def is_python(reference: str) -> bool:
    """Return whether a reference names the official Python image, with any registry or tag."""
    return re.search(r"(^|/)python([:@]|$)", reference) is not None


def is_broker(reference: str) -> bool:
    """Return whether a reference names a RabbitMQ image, with any registry or tag."""
    return re.search(r"(^|/)rabbitmq([:@]|$)", reference) is not None
