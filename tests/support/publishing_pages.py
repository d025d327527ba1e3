"""The page about installing from a repository, and the addresses that the docs publish to."""

from tests.support.guide import read_page

USERS_PAGE = read_page("getting-started/from-a-repository.md")
WEB, REGISTRY = "127.0.0.1:8080", "127.0.0.1:5000"
