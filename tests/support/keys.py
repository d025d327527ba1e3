"""OpenPGP keys for tests, in a separate GnuPG home."""

import os
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

OWNER = "Maintainer <maintainer@example.com>"


@dataclass(frozen=True)
class Key:
    """A key of OWNER, and the files that it was exported to."""

    home: Path
    public: Path
    secret: Path

    @property
    def environment(self) -> Mapping[str, str]:
        """The environment variables that make GnuPG use this key."""
        return {"GNUPGHOME": str(self.home)}


@contextmanager
def new_key(passphrase: str = "") -> Iterator[Key]:
    """Provide a new key, and stop gpg-agent afterwards.

    The key is RSA, because Helm 3.18 can't read Ed25519.
    """
    # Use /tmp because the agent's socket path is limited to 107 bytes.
    with TemporaryDirectory(prefix="gpg-", dir="/tmp") as folder:
        home = Path(folder, "home")
        home.mkdir(mode=0o700)
        # The default passphrase hashing is deliberately slow.
        (home / "gpg-agent.conf").write_text("s2k-count 65536\n")
        key = Key(home, Path(folder, "public.gpg"), Path(folder, "secret.gpg"))
        unlock = ["--pinentry-mode", "loopback", "--passphrase", passphrase]
        try:
            _gpg(key, *unlock, "--quick-generate-key", OWNER, "rsa2048", "sign", "never")
            key.public.write_bytes(_gpg(key, "--export"))
            key.secret.write_bytes(_gpg(key, *unlock, "--export-secret-keys"))
            yield key
        finally:
            subprocess.run(
                ["gpgconf", "--kill", "all"], env={**os.environ, **key.environment}, check=False
            )


def _gpg(key: Key, *words: str) -> bytes:
    done = subprocess.run(
        ["gpg", "--batch", *words],
        env={**os.environ, **key.environment},
        check=True,
        capture_output=True,
    )
    return done.stdout
