"""The Swift client on two real groups. Building it takes a minute."""

import pytest
from commands import run
from swift_programs import build
from two_groups import TOKEN_SECRET

pytestmark = pytest.mark.slow


def test_swift_does_a_shops_work_and_logs_a_warning(swift_programs, site):
    output = run(swift_programs / "shop", site.url, site.key, TOKEN_SECRET, site.show(0),
                 site.show(1))
    [warning] = output.splitlines()
    assert warning.startswith("Holdfast: POST /events/{id}/reservations: ignored field")


def test_the_released_swift_program_runs_on_the_current_client(swift_programs, site):
    output = run(swift_programs / "buyer", site.url, site.key, site.show(1), "S-A-1")
    # Its first address is dead, so the client logs retries on standard error.
    assert output.splitlines()[-1].startswith("ord_")


def test_the_released_swift_client_sells_seats(release, site, tmp_path):
    programs = build(tmp_path, release, release, "--product", "buyer")
    assert run(programs / "buyer", site.url, site.key, site.show(1), "S-A-1").startswith("ord_")
