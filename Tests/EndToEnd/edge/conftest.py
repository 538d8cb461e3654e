"""The fixture that the tests of the edge share."""

import contextlib

import pytest
from commands import HOLDFAST, require, run
from live_site import Site
from ports import reserve_base_port


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    require("nginx", "nginx")
    with reserve_base_port() as base_port, contextlib.ExitStack() as stack:
        site = Site(tmp_path_factory.mktemp("site"), base_port)
        stack.enter_context(site.receiver.serving())
        for config in site.dir.glob("node-*/holdfast/node.json"):
            run(HOLDFAST, "init", "--new-cluster", "--config", config)
        for name in ("node-1", "node-2", "node-3", "nginx", "backup", "webhooks"):
            stack.callback(site.stop, name)
            site.start(name)
        yield site
