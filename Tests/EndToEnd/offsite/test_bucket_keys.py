"""`holdfast offsite` with a key for one S3 bucket, with Debian's rclone and with the newest."""

import os
import re
import shutil
import uuid
from collections.abc import Iterator
from pathlib import Path

import pytest
from backups import add_file
from cash_sales import shop as shop
from cluster import Cluster
from commands import require, run
from offsite_site import MANUAL, Site, contents
from ports import free_port
from s3_server import Gate, from_conda_forge, gate_before, s3_remote, s3_server, weed  # noqa: F401

pytestmark = [pytest.mark.slow, pytest.mark.timeout(900)]

COPYING, LOOKING, DELETING = (
    set(re.findall(r"s3:\w+", row)) for row in re.findall(r"\| `s3:.*", MANUAL)
)


@pytest.fixture(scope="module")
def port(weed: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[int]:  # noqa: F811
    with s3_server(weed, tmp_path_factory.mktemp("s3")) as port:
        yield port


@pytest.fixture(scope="module", params=["debian", "newest"])
def programs(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Path:
    if request.param == "debian":
        return Path(require("rclone", "rclone")).parent
    return from_conda_forge("rclone", tmp_path_factory.mktemp("rclone"))


@pytest.fixture
def gate(port: int) -> Iterator[Gate]:
    with gate_before(port) as gate:
        yield gate


@pytest.fixture
def site(shop: Cluster, gate: Gate, programs: Path, tmp_path: Path) -> Site:
    site = Site(tmp_path, s3_remote(gate.server_port), bucket=uuid.uuid4().hex)
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/rclone").symlink_to(programs / "rclone")
    site.environment["PATH"] = f"{tmp_path}/bin:{site.environment['PATH']}"
    site.rclone("mkdir", site.bucket)
    add_file(shop, site.folder)
    return site


def test_the_permissions_in_rclones_manual_are_enough(site: Site, gate: Gate) -> None:
    gate.allowed = COPYING
    expired, set_aside = site.add_fillers([1], days_old=32) + site.add_fillers([2], days_old=20)
    # The snapshot goes in parts, as a large one would.
    site.environment["RCLONE_S3_UPLOAD_CUTOFF"] = "1k"
    assert "the key lacks s3:GetBucketVersioning" in site.copy()
    expired.unlink()
    set_aside.unlink()
    site.copy()
    assert site.rclone("lsf", "-R", "--files-only", "offsite:removed").count(".log") == 1
    assert site.is_complete()


def test_the_listed_permissions_erase_the_versions_of_a_retired_machine(
    site: Site, gate: Gate
) -> None:
    site.rclone("backend", "versioning", site.bucket, "Enabled")
    [old] = site.add_fillers([1], days_old=32)
    site.rclone("move", old, "offsite:machines/retired/now")
    options = ["--machine", "node-1", "--keep-days", 0]
    gate.allowed = COPYING | LOOKING
    for permissions in [set(), DELETING - {"s3:DeleteObjectVersion"}]:
        gate.allowed |= permissions
        failure = site.attempt(*options)
        assert failure.returncode == 1
        assert re.search("may keep deleted files.*AccessDenied", failure.stdout), failure.stdout
    gate.allowed |= DELETING
    assert "the key lacks" not in site.copy(*options)
    versions = site.rclone("lsf", "-R", "--files-only", "--s3-versions", site.bucket)
    assert len(versions.splitlines()) == len(contents(site.folder))


def test_an_error_names_its_cause(site: Site, gate: Gate) -> None:
    def assert_fails(pattern: str) -> None:
        failure = site.attempt()
        assert failure.returncode == 1 and re.search(pattern, failure.stdout), failure.stdout

    [expired] = site.add_fillers([1], days_old=32)
    for action, command in [("s3:ListBucket", "lsf"), ("s3:PutObject", "copy")]:
        gate.allowed = COPYING - {action}
        assert_fails(f"`rclone {command}`.*AccessDenied")
    gate.allowed = COPYING - {"s3:GetObject"}
    for _ in range(2):
        assert_fails("Forbidden|AccessDenied")
    gate.allowed = COPYING - {"s3:DeleteObject"}
    site.copy()
    expired.unlink()
    assert_fails("`rclone delete`.*AccessDenied")
    shutil.rmtree(site.state)
    gate.allowed = None
    site.environment["RCLONE_CONFIG_STORAGE_SECRET_ACCESS_KEY"] = "wrong"
    assert_fails("SignatureDoesNotMatch|Forbidden")
    site.environment["RCLONE_CONFIG_STORAGE_ENDPOINT"] = f"http://127.0.0.1:{free_port()}"
    assert_fails("`rclone lsf`.*connection refused")
    (site.path / "rclone.conf").write_text("")
    assert_fails("didn't find section in config file")


def test_a_missing_bucket_is_created_only_if_the_key_may_do_that(site: Site, gate: Gate) -> None:
    gate.has_bucket, gate.allowed = False, COPYING
    assert "NoSuchBucket" in site.attempt().stdout
    gate.allowed = None
    site.copy()
    assert site.is_complete()


def test_renewed_tokens_are_kept_although_the_configuration_is_read_only(site: Site) -> None:
    """Each run of rclone first saves a token, in the same way as after a renewal."""
    folder, rclone = site.path / "etc", site.path / "bin/rclone"
    folder.mkdir()
    original = (site.path / "rclone.conf").rename(folder / "rclone.conf")
    original.write_text(original.read_text() + "[oauth]\ntype = memory\ntoken = first\n")
    site.environment["RCLONE_CONFIG"] = str(original)
    real = os.readlink(rclone)
    rclone.unlink()
    rclone.write_text(f"""#!/bin/sh
        sed -n 's/^token = //p' "$RCLONE_CONFIG" >>{site.path}/tokens
        {real} config update oauth token=renewed --low-level-retries=0 >/dev/null </dev/null
        exec {real} "$@"
        """)
    rclone.chmod(0o755)

    def first_token_of_a_run() -> str:
        (site.path / "tokens").write_text("")
        protect = 'mount -o bind,ro "$0" "$0" && exec "$@"'
        command = site.command("--once")
        run("unshare", "-Urm", "sh", "-c", protect, folder, *command, **site.settings)
        return (site.path / "tokens").read_text().split()[0]

    assert [first_token_of_a_run(), first_token_of_a_run()] == ["first", "renewed"]
    original.write_text(original.read_text().replace("first", "authorized-again"))
    assert first_token_of_a_run() == "authorized-again"
