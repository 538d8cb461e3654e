"""The commands that the manual of 0.3.0 gave for the copy off site."""

import os
import time

from commands import attempt, run
from offsite_site import Site, released_recipe


def test_the_released_recipe_exits_with_an_error_if_it_fails(tmp_path):
    folder = tmp_path / "live"
    settings = Site(tmp_path).settings
    run("rclone", "mkdir", "offsite:removed", **settings)
    assert attempt("sh", "-c", released_recipe(folder), **settings).returncode != 0


def test_the_released_recipe_replaces_cut_and_rewritten_files_but_no_whole_ones(tmp_path):
    folder = tmp_path / "live"
    settings = Site(tmp_path).settings
    without_hashes = f":chunker,hash_type=none,remote={tmp_path}/remote:"
    settings["env"]["RCLONE_CONFIG_OFFSITE_REMOTE"] = without_hashes
    folder.mkdir()
    # rclone sets a file's time last, so a killed upload leaves a later time than the original's.
    copies = {"whole.tar": ("new", 0), "cut.log": ("n", 0)}
    copies |= {"rewritten.log": ("old", 2), "put-back.log": ("old", 0)}
    for name, (text, days_ago) in copies.items():
        file = folder / name
        file.write_text(text)
        os.utime(file, (0, time.time() - days_ago * 86_400))
        run("rclone", "copy", file, "offsite:now", **settings)
        file.write_text("new")
        os.utime(file, (0, time.time() - 86_400))
    run("sh", "-ec", released_recipe(folder), **settings)
    assert run("rclone", "cat", "offsite:now", **settings) == "new" * 4
    replaced = run("rclone", "lsf", "offsite:removed", **settings).split()
    assert sorted(replaced) == ["cut.log", "put-back.log", "rewritten.log"]
