"""The operator's page shows one section of the runbook for each problem."""

import re

from cluster import ROOT


def test_each_problem_leads_to_a_section_and_not_to_a_pages_introduction():
    pages = (ROOT / "Sources/Documentation/Operations/Runbook").glob("*.md")
    sections = {title for page in pages for title in re.findall("(?m)^##+ (.*)", page.read_text())}
    verdict = (ROOT / "Sources/Web/operator/verdict.js").read_text()
    titles = re.findall(r'(?m)^  \w+: \["\w+", "(.*?)"\]', verdict)
    assert len(titles) > 30
    others = [one for one in titles if not any(title.startswith(one) for title in sections)]
    # That page begins with the steps to take.
    assert others == ["Restore a backup"]
