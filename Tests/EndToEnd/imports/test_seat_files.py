"""What `holdfast venue check` says about a file before its seats are fixed."""

import json
import subprocess

from commands import PROGRAMS

BLOCKS = "Section,Row,Seats,Status\nLeft,A,1-4,blocked\nCentre,A,5-14,\nRight,A,15-18,"


def check(*options, text=BLOCKS):
    return subprocess.run([PROGRAMS / "holdfast", "venue", "check", "-", *options],
                          input=text, text=True, capture_output=True, check=False)


def test_the_order_of_sections_is_shown_and_can_be_changed():
    assert "begins with Left, row A" in check().stdout
    changed = check("--first", "Centre", "--first", "Right", "--json")
    sections = json.loads(changed.stdout)["sections"]
    assert [section["id"] for section in sections] == ["Centre", "Right", "Left"]
    assert "begins with Centre, row A" in changed.stderr
    assert "before it offers" not in changed.stderr
    assert 'no section "Middle"' in check("--first", "Middle").stderr


def test_json_output_loses_neither_notes_nor_the_address():
    result = check("--json")
    assert "block them" in result.stderr
    venue = json.loads(result.stdout) | {"address": "1 Dairy Lane"}
    assert json.loads(check("--json", text=json.dumps(venue)).stdout) == venue
