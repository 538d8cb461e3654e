"""Helpers that write, read and change the configuration files of nodes."""

import json
import re

# The arguments that make `holdfast new-cluster` write two nodes.
MACHINES = ["--node", "10.0.0.1", "--node", "10.0.0.2"]
TWO = [*MACHINES, "--payments", "simulated"]


def read(config):
    text = re.sub(r"(?m)^\s*//.*", "", config.read_text())
    return json.loads(re.sub(r",(\s*[]}])", r"\1", text))


def change(config, **settings):
    config.write_text(json.dumps(read(config) | settings))
