"""A failure as it really comes: a job holds a large file, and the service for it is down.

Benchmarks run this under Celery and Dramatiq too, so it doesn't import the workers.
"""

import requests

URL = "http://127.0.0.1:1/files"
"""Nothing listens on this port."""
FILE_BYTES = 10_000_000


class UploadError(Exception):
    """The application's own error, whose cause is the HTTP client's."""


class File(bytearray):
    """A buffer that allows weak references."""


def read_file(size: int = FILE_BYTES) -> File:
    """Return `size` bytes. They aren't zeros, which would take no memory until written."""
    file = File(b"x")
    file *= size
    return file


def upload(file: File, url: str = URL) -> None:
    """Post a file. Raises UploadError, with a chain of four causes if the service is down."""
    try:
        requests.post(url, data=file, timeout=30).raise_for_status()
    except requests.RequestException as error:
        raise UploadError("the file was not stored") from error
