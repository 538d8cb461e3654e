"""<holdfast-seats> behind nginx and HAProxy, with two groups and many shops."""

import json
import re

import client
import edges
import pytest
from cluster import ROOT
from commands import require
from embedding import HALL, Site, await_event, element, hold, seats

pytestmark = pytest.mark.slow
# The frame's policy names them all in one header.
OTHER_SHOPS = [f"https://tickets.theatre-{number}.example" for number in range(300)]


@pytest.fixture(scope="module")
def site():
    with Site() as site:
        yield site


@pytest.fixture(scope="module")
def groups(start_cluster, site):
    require("nginx", "nginx")
    require("openssl", "openssl")
    first = start_cluster(node_count=1, options=["--groups", "2", "--edge"])
    settings = {"open_sales": True, "cors_origins": [*OTHER_SHOPS, site.origin]}
    for group in (groups := [first, first.group(1)]):
        group.reconfigure('"open_sales": true', json.dumps(settings)[1:-1])
    return groups


@pytest.fixture(params=["nginx", "haproxy"])
def port(request, groups, tmp_path, monkeypatch):
    """An edge that publishes the buyer's pages as the manual says."""
    folder = groups[0].folder / "edge"
    if request.param == "nginx":
        edge = edges.nginx(tmp_path, (folder / "holdfast-groups.conf").read_text(),
                           groups[0].url.removeprefix("http://"))
    else:
        manual = (ROOT / "Sources/Documentation/Operations/Edge.md").read_text()
        line = re.search("```haproxy\n(acl public .*buyer.*\n)", manual)[1]
        rules = (edges.EDGE / "haproxy.cfg").read_text()
        (tmp_path / "haproxy.cfg").write_text(rules.replace("acl webhook", f"{line}acl webhook"))
        monkeypatch.setattr(edges, "EDGE", tmp_path)
        edge = edges.haproxy(tmp_path, (folder / "haproxy-groups.cfg").read_text())
    with edge as port:
        yield port


def test_a_page_shows_live_maps_of_two_groups(browser, groups, site, port):
    events = [group.make_event("Lear", HALL, {"*": 4500}) for group in groups]
    url = f"http://127.0.0.1:{port}"

    def strangers_status(path):
        return client.Client(port, client.STRANGER, tls=False).call("GET", path)[0]

    for file in ["embed.js", "frame.html?lang=en", "strings.en.js"]:
        assert strangers_status(f"/pages/buyer/{file}") == 200
    with site.showing(browser, url, "".join(map(element, events))) as (page, _):
        for index, (group, event) in enumerate(zip(groups, events, strict=True)):
            page.evaluate(f"map[{index}].selected = {seats(3)}")
            await_event(page, "change", orphans=[])
            hold(group, event, seats(1))
            await_event(page, "change", orphans=seats(2))
        # The edges let this machine's browser call everything.
        calls = page.frames[2].evaluate("""performance.getEntriesByType("resource")
            .filter((one) => one.responseStatus === 200).map((one) => one.name)""")
        assert {strangers_status(call.removeprefix(url)) for call in calls} == {200}
