"""A changed manual or client should fail here, and not an hour into the tests on Kubernetes."""

import ast
import json
import os
import re
import sys

from cluster import ROOT
from commands import run
from desk import BLOCKS
from images import SUITE


def test_every_block_that_the_slow_tests_type_is_in_the_manual_once():
    code = (SUITE / "test_manual_on_kubernetes.py").read_text()
    code += (SUITE / "support/desk.py").read_text()
    sought = map(ast.literal_eval, re.findall(r'\blines\((".*?")\)', code))
    counts = {words: sum(words in block for block in BLOCKS) for words in sought}
    assert set(counts.values()) == {1}, counts


def test_the_buyers_of_the_slow_tests_work_with_todays_client(start_cluster):
    cluster = start_cluster(node_count=1)

    def outside(function, *values):
        words = [cluster.url, cluster.key, cluster.key, function, *map(json.dumps, values)]
        environment = os.environ | {"PYTHONPATH": str(ROOT / "Sources/Clients/python")}
        return json.loads(run(sys.executable, SUITE / "outside/buyers.py", *words, env=environment))

    assert outside("buy")["status"] == "confirmed"
    assert outside("ask", "GET", "/readyz") == [200, {"status": "ready"}]
    assert outside("ask", "GET", "/nothing")[0] == 404
