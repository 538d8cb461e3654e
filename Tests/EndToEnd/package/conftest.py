"""The fixture that the tests of a shop on one machine share."""

import shutil

import pytest
from debian_machine import find_package, install_packages, make_debian
from one_machine import APT, DOMAIN


@pytest.fixture(scope="module")
def debian(tmp_path_factory):
    """After the guide's commands for apt. Pebble is Let's Encrypt's authority for tests."""
    root = tmp_path_factory.mktemp("debian")
    make_debian(root)
    shutil.copy(find_package(), root / "root")
    install_packages(root, "\n".join([*APT, "apt install pebble rclone"]))
    (root / "etc/hosts").write_text(f"127.0.0.1 localhost {DOMAIN} smtp.example.org\n")
    return root
