"""What `holdfast-install` makes of a new certificate, with its links in a folder of the test.

package/test_edge_machine.py runs the whole command."""

import subprocess
from pathlib import Path

import pytest
from cluster import ROOT
from commands import attempt
from live_site import issue

STEPS = """set -euo pipefail
    link=$PWD/link domain=tickets.example.org certificate=${1:+$PWD/$1} certificate_key=$PWD/key.pem
    fail() { echo "error: $*"; exit 1; }
    note_flaw() { fail "$@"; }
    . "$0"; check_certificate; link_certificate"""


def install(folder: Path, certificate: str = "certificate.pem") -> subprocess.CompletedProcess[str]:
    script = ROOT / "scripts/parts/package/install-certificate"
    return attempt("bash", "-c", STEPS, script, certificate, cwd=folder)


def spoil(folder: Path, flaw: str) -> None:
    if flaw == "isn't the key":
        # nginx itself overlooks a key of another kind.
        certificate = issue(folder)
        issue(folder, key="rsa:2048")
        (folder / "certificate.pem").write_text(certificate)
    elif flaw == "cut short":
        certificate = issue(folder)
        (folder / "certificate.pem").write_text(certificate + certificate[:200])
    elif flaw == "isn't a certificate":
        (folder / "certificate.pem").write_text("")
    elif flaw == "isn't for":
        issue(folder, name="www.example.org")
    else:
        issue(folder, age={"expired": "-31d", "isn't valid before": "+1d"}[flaw])


@pytest.mark.parametrize(
    "flaw",
    [
        *("expired", "isn't valid before", "isn't the key"),
        *("cut short", "isn't a certificate", "isn't for"),
    ],
)
@pytest.mark.slow_except("isn't the key")
def test_a_bad_renewal_in_place_leaves_the_working_certificate(tmp_path: Path, flaw: str) -> None:
    working, key = issue(tmp_path), (tmp_path / "key.pem").read_text()
    assert install(tmp_path).returncode == 0
    spoil(tmp_path, flaw)
    done = install(tmp_path)
    assert done.returncode == 1 and flaw in done.stdout and "keeps its former" in done.stdout
    assert working in (tmp_path / "link.pem").read_text()
    assert key in (tmp_path / "link-key.pem").read_text()
    assert (tmp_path / "link-key.pem").stat().st_mode & 0o077 == 0

    issue(tmp_path, name="*.example.org")
    assert install(tmp_path).returncode == 0
    assert (tmp_path / "link.pem").readlink() == tmp_path / "certificate.pem"


def test_a_run_without_the_options_notices_overwritten_files(tmp_path: Path) -> None:
    working = issue(tmp_path)
    assert install(tmp_path).returncode == 0 and install(tmp_path, "").returncode == 0
    spoil(tmp_path, "expired")
    assert "expired" in install(tmp_path, "").stdout
    assert working in (tmp_path / "link.pem").read_text()


def test_a_first_certificate_must_work_but_may_have_another_name(tmp_path: Path) -> None:
    spoil(tmp_path, "expired")
    assert install(tmp_path).returncode == 1 and not (tmp_path / "link.pem").exists()
    spoil(tmp_path, "isn't for")
    done = install(tmp_path)
    assert done.returncode == 0 and "warning: the certificate isn't for" in done.stdout
