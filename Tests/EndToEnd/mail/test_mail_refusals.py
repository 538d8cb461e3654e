"""What the installer and `holdfast mail` make of the replies of real providers."""

import os

import pytest
from cluster import ROOT, wait_until
from commands import PROGRAMS, attempt, require, run
from problems import await_problems

SENDGRID = "550 The from address does not match a verified Sender Identity."
AMAZON = "554 Message rejected: Email address is not verified."
MICROSOFT = "535 5.7.139 Authentication unsuccessful, "
SPAM = "554 5.7.1 Message rejected"


@pytest.fixture(scope="module")
def cluster(start_cluster):
    return start_cluster(node_count=1)


@pytest.fixture
def provider(post):  # noqa: F811
    return post


def install(provider, typed):
    """Runs the installer's step for secrets in a shop's own folder, as this user."""
    shop = provider.folder / "shop"
    run(PROGRAMS / "holdfast", "new-cluster", "--shop", "tickets.example.org", "--dir", shop,
        "--payments", "own", "--smtp", f"me@127.0.0.1:{provider.port}",
        "--from", "St. Mary's Hall <box@example.org>")
    step, mail = shop / "install-secrets", shop / "etc/holdfast-mail"
    step.write_text((ROOT / "scripts/parts/package/install-secrets").read_text())
    for file in (step, mail / "settings", mail / "msmtprc"):
        text = file.read_text().replace("/etc/", f"{shop}/etc/").replace("/sys/", f"{shop}/")
        file.write_text(text.replace("/usr/bin/", f"{shop}/"))
    msmtp = f"{require('msmtp', 'msmtp')} -C {mail}/msmtprc --tls=off --auth=plain"
    for name, command in {"msmtp": f"exec {msmtp}", "setpriv": "shift 6; exec"}.items():
        (shop / name).write_text(f'#!/bin/sh\n{command} "$@"\n')
        (shop / name).chmod(0o755)
    script = f"""is_first_time=yes source= domain=tickets.example.org
        has_mail() {{ :; }}; note_flaw() {{ exit 1; }}; install_private() {{ cat >"$2"; }}
        . {step}; set_up_secrets"""
    path = {"PATH": f"{shop}:{PROGRAMS}:{os.environ['PATH']}"}
    return attempt("bash", "-euo", "pipefail", "-c", script, input=typed, env=os.environ | path)


def test_the_installer_sends_one_message_once_the_password_is_right(provider):
    done = install(provider, "wrong\nright\n")
    assert done.returncode == 0 and "authentication failed" in done.stdout
    (message,) = provider.of("box")
    assert message["From"].addresses[0].display_name == "St. Mary's Hall"


def test_the_installer_goes_on_if_the_sender_has_no_mailbox(provider):
    provider.refused.add("box@example.org")
    done = install(provider, "right\n")
    assert done.returncode == 0 and "no test message" in done.stdout


@pytest.mark.parametrize(("step", "reply", "advice", "asks_again"), [
    ("text", SENDGRID, "Verify", False),
    ("text", AMAZON, "sandbox", False),
    ("text", "554 5.2.252 SendAsDenied; a@b not allowed to send as c@d", "Send As", False),
    ("text", SPAM, SPAM, False),
    ("text", "550-No Such User Here\r\n550 Sender verify failed", "Create a mailbox", False),
    ("text", "550 5.1.1 Sender unknown", "Sender unknown", False),
    ("login", "550 5.7.30 Basic authentication is not supported for Client Submission.",
     "Microsoft", False),
    ("login", MICROSOFT + "SmtpClientAuthentication is disabled for the Tenant.",
     "Authenticated SMTP", False),
    ("login", MICROSOFT + "the user credentials were incorrect.", "incorrect", True),
    ("login", "534 5.7.9 Application-specific password required.", "app password", True),
])
def test_the_installer_explains_a_refusal(provider, step, reply, advice, asks_again):
    setattr(provider, f"{step}_refusal", reply)
    done = install(provider, "right\n")
    assert done.returncode == 1 and advice in done.stdout
    assert ("needs this: The password" in done.stdout) == asks_again


def await_refusals(provider, count):
    """Returns the log's lines about them."""
    def lines():
        log = (provider.folder / "mail.log").read_text().splitlines()
        return [line for line in log if "not sent" in line]

    wait_until(lambda: len(lines()) >= count, "the refusals")
    return lines()


def test_one_refusal_is_a_problem_only_until_mail_has_gone_out(provider):
    provider.text_refusal = SPAM
    with provider.mailing():
        provider.buy("ann")
        assert "all mail waits" in await_refusals(provider, 1)[0]
        assert SPAM in await_problems(provider.cluster, "mail_failing")[0]["detail"]
        provider.text_refusal = None
        provider.wait("ann", "Your tickets")
        await_problems(provider.cluster)
    (provider.folder / "mail.log").unlink()
    provider.text_refusal = SPAM
    with provider.mailing():
        provider.buy("bob")
        assert "retrying in 60 s" in await_refusals(provider, 1)[0]


def test_refused_addresses_with_accents_name_their_orders_and_pause_nobody(provider):
    with provider.mailing():
        orders = [provider.buy(name) for name in ("jürgen", "zoë", "rené")]
        log = str(await_refusals(provider, 3))
        assert "all mail waits" not in log and "another address" in log
        assert all(order["number"] in log for order in orders)


def test_a_link_that_a_refusal_quotes_stays_out_of_the_log(provider):
    with provider.mailing():
        provider.drain()
        provider.text_refusal = f"{SPAM}: https://shop.example/#order/ord_secret is listed"
        provider.buy("ann")
        assert "ord_" not in await_refusals(provider, 1)[0]
