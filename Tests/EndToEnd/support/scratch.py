"""A plugin of pytest that empties the temporary folders of each file whose tests have passed.

A node reserves disk space for its log when it starts, so all folders of a run would take 20 GB."""

import subprocess
from collections.abc import Generator, Iterator
from pathlib import Path

import pytest

LASTING = pytest.StashKey[set[Path]]()


def folders(factory: pytest.TempPathFactory) -> set[Path]:
    return {path for path in factory.getbasetemp().iterdir() if not path.is_symlink()}


@pytest.hookimpl(wrapper=True)
def pytest_fixture_setup(request: pytest.FixtureRequest) -> Generator[None, object, object]:
    """Notes the folders of the fixtures that outlive a file."""
    if request.scope not in ("session", "package") or request.fixturename == "tmp_path_factory":
        return (yield)
    factory = request.getfixturevalue("tmp_path_factory")
    before = folders(factory)
    try:
        return (yield)
    finally:
        request.config.stash.setdefault(LASTING, set()).update(folders(factory) - before)


@pytest.fixture(scope="module", autouse=True)
def empty_folders(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[None]:
    before, failures = folders(tmp_path_factory), request.session.testsfailed
    yield
    if request.session.testsfailed == failures:
        for folder in folders(tmp_path_factory) - before - request.config.stash.get(LASTING, set()):
            # The folder itself stays, so that pytest doesn't give its name to another test.
            subprocess.run(["find", folder, "-xdev", "-mindepth", "1", "-delete"], check=False)
