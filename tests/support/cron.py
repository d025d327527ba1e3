"""Cron schedules, on which the library and Kubernetes must agree."""

from rabbitmq_workers.handlers.periodic import MACROS

ACCEPTED = [
    *MACROS,
    "0 3 * * *",
    " 0  3 * * *\n",
    "*/15 9-17 ? JAN-mar mon-Fri",
    "5/10 * * * *",
    "+5 03 * * 0",
    "1,,2, * * * *",
    "*/90 * * * *",
    "*-5 * * * *",
    "0 0 29 2 *",
    "0 0 30 2 mon",
]
REFUSED = [
    "",
    "daily",
    "@Daily",
    "@reboot",
    "* * * *",
    "0 0 3 * * *",
    "TZ=UTC 0 3 * * *",
    "60 * * * *",
    "0 24 * * *",
    "0 0 0 * *",
    "0 0 * 13 *",
    "0 0 * * 7",
    "0 0 * * fri-sun",
    "0 0 L * *",
    "0 0 * * 1#2",
    "0 0 * * monday",
    "*/0 * * * *",
    "1/2/3 * * * *",
    "1-2-3 * * * *",
    "-1 * * * *",
    "1_0 * * * *",
    "\u0663 * * * *",
    "H * * * *",
    "/5 * * * *",
]
USELESS = ["@every 90s", "0 0 30 2 *", "0 0 31 4,6 ?", ", * * * *"]
"""Schedules that Kubernetes accepts, but that `app.periodic` refuses."""
