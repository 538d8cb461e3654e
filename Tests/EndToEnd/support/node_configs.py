"""Helpers that write, read and change the configuration files of nodes."""

import json
import re
import shutil

from commands import run

# The arguments that make `holdfast new-cluster` write two nodes.
TWO = ["--node", "10.0.0.1", "--node", "10.0.0.2"]


def read(config):
    text = re.sub(r"(?m)^\s*//.*", "", config.read_text())
    return json.loads(re.sub(r",(\s*[]}])", r"\1", text))


def change(config, **settings):
    config.write_text(json.dumps(read(config) | settings))


def found_at_level_11(cluster):
    """A cluster's level never falls, so the node starts again without its data."""
    cluster.do("stop", "1")
    config = cluster.folder / "node-1/config.json"
    text = config.read_text().replace('"data_dir"', '"feature_level_max": 11, "data_dir"')
    shutil.rmtree(config.parent)
    config.parent.mkdir()
    config.write_text(text)
    run(cluster.folder / "holdfast", "init", "--config", config)
    cluster.do("start", "1")
    cluster.await_ready(1)
    return cluster
