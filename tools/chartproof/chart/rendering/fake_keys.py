"""Fast substitutes for the template functions that generate keys, certificates and hashes.

Lint renders a chart hundreds of times, and Helm takes up to a second per key or hash.
"""

import json
import re
from functools import lru_cache

from chartproof.chart.chart import Chart
from chartproof.chart.templates.lexer import STRING

# A throwaway pair from `genSelfSignedCertWithKey`, valid until 2126. It protects nothing.
_CERTIFICATE = """\
-----BEGIN CERTIFICATE-----
MIIBZDCCAQqgAwIBAgIRAMDY9gL9GeGHuH4urTP6Zg0wCgYIKoZIzj0EAwIwEjEQ
MA4GA1UEAxMHbWFkZS11cDAgFw0yNjEyMDEwMzA4MDVaGA8yMTI2MTEwNzAzMDgw
NVowEjEQMA4GA1UEAxMHbWFkZS11cDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IA
BCEw+ZL77Mf5nWSpl845oxQ1rxMk3vMUurKPEe7X3f4CHB9C6DZvFVIHMl+Sa5HK
SOE+7j/EWKN8kddwnLnMBTijPzA9MA4GA1UdDwEB/wQEAwIFoDAdBgNVHSUEFjAU
BggrBgEFBQcDAQYIKwYBBQUHAwIwDAYDVR0TAQH/BAIwADAKBggqhkjOPQQDAgNI
ADBFAiB8e1ebcjBUllA9bsFM52/xEmvh05rWH6+wvfUsQr2WOwIhAKffppkB3EAB
URZsr07Ua07+mQ6sTpVhzb8MsAPBX2p3
-----END CERTIFICATE-----
"""
_KEY = """\
-----BEGIN EC PRIVATE KEY-----
MHcCAQEEINPmQvlrgeb7+WtPCcf1A0OIGZyCNFq8N1FXlnbkua9loAoGCCqGSM49
AwEHoUQDQgAEITD5kvvsx/mdZKmXzjmjFDWvEyTe8xS6so8R7tfd/gIcH0LoNm8V
UgcyX5JrkcpI4T7uP8RYo3yR13CcucwFOA==
-----END EC PRIVATE KEY-----
"""
_SLOW_CALL = re.compile(
    rf"{STRING}|(?<![\w.$])(?:(?P<certificate>gen(?:CA|SelfSignedCert|SignedCert)(?:WithKey)?)"
    r"|(?P<key>genPrivateKey)|(?P<hash>bcrypt)|(?P<text>htpasswd|derivePassword))\b"
)
_ENDS_CALL = re.compile(rf"{STRING}|[()|]|-?\}}\}}")
# For each kind of call, the text to put before and after its arguments. The substitutes still use
# the arguments, so that lint sees which values affect the output.
_SUBSTITUTES = {
    "certificate": (
        f'dict "Key" {json.dumps(_KEY)}'
        f' "Cert" (print {json.dumps(_CERTIFICATE)} (sha256sum (toJson (list',
        "))))",  # A digest, or rules would take the certificate's names for addresses.
    ),
    "key": (f"print {json.dumps(_KEY)}", ""),
    "hash": ("sha256sum", ""),
    "text": ("print", ""),
}


@lru_cache(maxsize=16)
def with_fake_keys(chart: Chart) -> Chart:
    """Return the chart with the slow functions replaced, or unchanged if it uses none.

    The substitutes don't validate their arguments, so callers must render the original chart too.
    """
    return chart.with_actions(_replace_slow_calls)


def _replace_slow_calls(action: str) -> str:
    for match in reversed(list(_SLOW_CALL.finditer(action))):  # inner calls first
        if match.lastgroup:
            before, after = _SUBSTITUTES[match.lastgroup]
            arguments = action[match.end() : _end_of_call(action, match.end())].rstrip()
            rest = action[match.end() + len(arguments) :]
            action = f"{action[: match.start()]}{before}{arguments}{after}{rest}"
    return action


def _end_of_call(action: str, start: int) -> int:
    """Return the end offset of the argument list that begins at `start`."""
    depth = 0
    for match in _ENDS_CALL.finditer(action, start):
        if match[0] == "(":
            depth += 1
        elif depth and match[0] == ")":
            depth -= 1
        elif not depth and match[0][0] in ")|-}":
            return match.start()
    return len(action)
