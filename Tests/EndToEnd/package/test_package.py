"""The Debian package. HOLDFAST_PACKAGE names one that is already built, or its folder."""

import os
from pathlib import Path

import pytest
from commands import run_script


@pytest.mark.timeout(3600)
def test_the_package_works_as_its_manual_says_on_an_empty_debian():
    packages = []
    # Safe to skip: check-package builds a package if it gets none.
    if given := os.environ.get("HOLDFAST_PACKAGE"):
        packages = list(Path(given).glob("holdfast_*.deb")) if Path(given).is_dir() else [given]
        assert packages, f"there is no package in {given}"
        packages = [max(packages, key=os.path.getmtime)]
    run_script(Path(__file__).with_name("check-package"), *packages)
