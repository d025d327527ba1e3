"""An archive that we pack remembers the same files that a tar reader finds in it."""

from chartproof.chart.helm.archive import add_file, entries, pack_files

FILES = [
    ("shop/Chart.yaml", b"name: shop"),
    ("shop/empty", b""),
    ("shop/one-block", bytes(512)),
    (f"shop/{'long/' * 60}café.txt", b"first"),
    ("shop/empty", b"a name may come twice"),
]


def test_packed_archive_has_the_files_that_it_remembers() -> None:
    archive = pack_files(iter(FILES))

    assert entries(archive) == entries(bytes(archive)) == FILES


def test_added_file_comes_before_the_others() -> None:
    archive = add_file(pack_files(FILES), "templates/a.yaml", b"a: 1")

    assert entries(archive) == [("shop/templates/a.yaml", b"a: 1"), *FILES]
