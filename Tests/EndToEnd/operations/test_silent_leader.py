"""What a follower does with requests that it has forwarded to a leader that says nothing."""

import http.client
import re
import time
import urllib.parse

from cluster import PATIENCE_SECONDS, wait_until


def test_a_forwarded_request_is_given_up_before_the_link_times_out(start_cluster):
    cluster = start_cluster(node_count=3)

    def is_given_up_early():
        """On a busy machine, the election may come before the request, or after the timeout."""
        follower = cluster.url
        log = cluster.folder / f"node-{cluster.nodes.index(follower) + 1}/node.log"
        losses = log.read_text().count("peer lost")
        paused = re.search(r"\d", cluster.do("pause", "leader"))[0]
        if cluster.nodes[int(paused) - 1] == follower:
            status = None
        else:
            node = http.client.HTTPConnection(
                urllib.parse.urlsplit(follower).netloc, timeout=PATIENCE_SECONDS)
            node.request("DELETE", "/users/nobody/personal-data",
                         headers={"Authorization": f"Bearer {cluster.key}"})
            status = node.getresponse().status
            # If the link's end has caused the answer, its line is about to be written.
            time.sleep(0.3)
        is_early = status == 504 and log.read_text().count("peer lost") == losses
        cluster.do("resume", paused)
        cluster.await_ready(int(paused))
        return is_early

    wait_until(is_given_up_early, "a 504 while the link is still open")
