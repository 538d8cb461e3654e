"""The pages' calls while the machine of the page's own node drops all packets."""

import json

import pytest
from cluster import ROOT
from silent_machine import Machine

CALL = """async ([method, body]) => {
  const { call } = await import("/api.js");
  return (await call(method, "/call", { body: body ?? undefined })).body.node;
}"""
SHARED = {"Access-Control-Allow-Origin": "*", "Access-Control-Allow-Headers": "*"}


@pytest.mark.parametrize("call", [["GET", None], ["POST", {"client_reservation_id": "k"}]])
def test_a_read_or_a_write_with_a_key_leaves_a_silent_node(browser, call):
    with Machine("A") as first, Machine("B") as second, browser.new_context() as context:
        scripts = {
            "api.js": (ROOT / "Sources/Web/common/api.js").read_text(),
            "nodes.js": f"export const nodes = {json.dumps([first.url, second.url])};",
        }
        context.route("**/*.js", lambda route: route.fulfill(
            body=scripts[route.request.url.rpartition("/")[2]], content_type="text/javascript"))
        first.before_answer = lambda path: first.fall_silent() if path == "/call" else None
        second.before_answer = lambda path: (200, SHARED)
        page = context.new_page()
        page.goto(first.url)
        page.evaluate(f"(call) => {{ ({CALL})(call).then((node) => window.node = node); }}", call)
        assert page.wait_for_function("window.node").json_value() == "B"
