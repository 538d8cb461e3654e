"""`holdfast check-shop` looks at the certificate of each of the domain's addresses."""

import os
import re
from pathlib import Path

import pytest
from cluster import wait_until
from commands import HOLDFAST, attempt, trusting
from live_site import Site, issue

pytestmark = pytest.mark.slow

DOMAIN = "tickets.example.org"


def serve_twice(site: Site, second: Path) -> None:
    """The edge also listens at 127.0.0.2, with the certificate in the folder `second`."""
    file = site.dir / "edge/etc/nginx/sites-available/holdfast"
    head, server, *_ = re.split(r"(?=server \{\s+listen \S+ ssl)", file.read_text())
    copy = server.replace("listen 127.0.0.1", "listen 127.0.0.2")
    file.write_text(head + server + re.sub(r"\S+(/(certificate|key)\.pem)", rf"{second}\1", copy))
    (site.dir / "edge/domain").write_text(f"{DOMAIN}:{site.port}\n")
    site.start("nginx")


@pytest.mark.parametrize(
    ("age", "status", "start"), [("-19d", 0, None), ("-21d", 0, "warning"), ("-31d", 1, "FAILED")]
)
def test_the_check_warns_ten_days_before_any_edges_certificate_expires(
    site: Site, tmp_path: Path, age: str, status: int, start: str | None
) -> None:
    if os.geteuid():
        pytest.skip("a private /etc/hosts needs root")
    (trusted := tmp_path / "trusted.pem").write_text(issue(site.folder) + issue(tmp_path, age))
    (hosts := tmp_path / "hosts").write_text(f"127.0.0.1 {DOMAIN}\n127.0.0.2 {DOMAIN}\n")
    serve_twice(site, tmp_path)
    check = ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', hosts]
    check += [*trusting(trusted), f"no_proxy={DOMAIN},127.0.0.1", HOLDFAST, "check-shop", "."]
    check += ["--webhooks-settings", "webhooks/holdfast-webhooks/settings"]

    def is_expected() -> bool:
        """On a busy machine, another check can fail because of a slow start."""
        done = attempt(*check, cwd=site.dir)
        print(done.stdout)
        found = re.findall(r"(?m)^(warning|FAILED) +edge: the certificate at ([\d.]+)", done.stdout)
        return (done.returncode, found) == (status, [(start, "127.0.0.2")] if start else [])

    wait_until(is_expected, "the check's verdict")
