"""A visit to a page, by phone or at a desk."""

import contextlib
import re

from axe_playwright_python.sync_playwright import Axe

PHONE = {"viewport": {"width": 390, "height": 844}, "device_scale_factor": 2, "has_touch": True,
         "is_mobile": True}
DESK = {"viewport": {"width": 1280, "height": 800}}
PATIENCE_MS = 60_000
# The operator's page warns of a full disk, but its tests mustn't depend on this machine's disk.
REPLACE_FREE_BYTES = r"""(bytes) => {
  if (location.pathname !== "/operate") return;
  const send = fetch;
  window.fetch = async (url, options) => {
    const answer = await send(url, options);
    if (!answer.ok || !/\/metrics(\?|$)/.test(url)) return answer;
    const text = await answer.text();
    return new Response(text.replace(/^(holdfast_disk_free_bytes\S*) .*/m, `$1 ${bytes}`));
  };
}"""
# The pages ignore a press that follows another too soon, and tests are faster than people. So each
# press seems to come ten seconds after the one before, unless the test calls `hurry`.
PACE_PRESSES = """{
  let now = 0;
  addEventListener("pointerdown", (press) => {
    now += window.isHurried ? 150 : 10_000;
    Object.defineProperty(press, "timeStamp", { value: now });
  }, true);
}"""


def hurry(page, is_hurried=True):
    page.evaluate("(isHurried) => { window.isHurried = isHurried; }", is_hurried)
# The pages ignore a press that follows another too soon, and tests are faster than people. So each
# press seems to come ten seconds after the one before, unless the test calls `hurry`.
PACE_PRESSES = """{
  let now = 0;
  addEventListener("pointerdown", (press) => {
    now += window.isHurried ? 150 : 10_000;
    Object.defineProperty(press, "timeStamp", { value: now });
  }, true);
}"""


def hurry(page, is_hurried=True):
    page.evaluate("(isHurried) => { window.isHurried = isHurried; }", is_hurried)


@contextlib.contextmanager
def visit(browser, url, phone=False, refusals=(), locale="en-GB", free_bytes=100e9, **options):
    """Gives a page in a browser profile of its own. At the end it fails if the page has written an
    error to its console. Chromium writes one for each refused request, too: `refusals` are the
    statuses that are meant to come, such as 409. Where 503 is, a node may not answer at all."""
    context = browser.new_context(**(PHONE if phone else DESK), locale=locale, **options)
    context.set_default_timeout(PATIENCE_MS)
    context.add_init_script(f"({REPLACE_FREE_BYTES})({free_bytes})")
    context.add_init_script(PACE_PRESSES)
    context.add_init_script(PACE_PRESSES)
    errors = []

    def note(message):
        status = re.search(r"Failed to load resource.* status of (\d+)", message.text)
        is_dead_node = 503 in refusals and "net::ERR_" in message.text
        # A venue needn't have a drawing, nor a site a QR decoder.
        optional = ("/drawing", "/jsQR.js")
        if status and status[1] == "404" and message.location["url"].endswith(optional):
            return
        is_expected = is_dead_node or status and int(status[1]) in refusals
        if message.type == "error" and not is_expected:
            errors.append(f"{message.text} ({message.location.get('url')})")

    context.on("console", note)
    context.on("weberror", lambda error: errors.append(str(error.error)))
    try:
        page = context.new_page()
        page.goto(url)
        yield page
        assert not errors, "\n".join(errors)
    finally:
        context.close()


def check_accessibility(page, view):
    """Fails if axe-core finds something serious or critical in what the page shows now."""
    # Colours fade when the scheme changes, and axe-core would judge one in between.
    page.evaluate("""() => document.getAnimations()
        .forEach((one) => one instanceof CSSTransition && one.finish())""")
    # `Axe.run` would load axe-core again each time, and copy every rule that passes to Python.
    if not page.evaluate("'axe' in window"):
        page.evaluate(Axe().axe_script)
    found = page.evaluate(
        "axe.run({resultTypes: ['violations']}).then((all) => all.violations)")
    serious = [f"{one['id']}: {one['help']} ({node['html'][:200]})" for one in found
               if one["impact"] in ("serious", "critical") for node in one["nodes"]]
    assert not serious, f"{view}:\n" + "\n".join(serious)
    print(f"accessibility of {view}: nothing serious, {len(found)} smaller", flush=True)
