"""A changed manual should fail here, and not an hour into the tests on a real Kubernetes."""

import ast
import re

from desk import BLOCKS
from images import HERE


def test_every_block_that_the_slow_tests_type_is_in_the_manual_once():
    code = (HERE / "test_manual_on_kubernetes.py").read_text() + (HERE / "desk.py").read_text()
    sought = map(ast.literal_eval, re.findall(r'\blines\((".*?")\)', code))
    counts = {words: sum(words in block for block in BLOCKS) for words in sought}
    assert set(counts.values()) == {1}, counts
