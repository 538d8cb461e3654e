"""Usage: mail_provider.py FOLDER USER PASSWORD

An SMTP server on 127.0.0.1:587 that insists on STARTTLS and a login. FOLDER has its certificate,
and gets a file for each message: *.eml, or *.own if the sender writes to itself."""

import signal
import ssl
import sys
import uuid
from pathlib import Path

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult

folder = Path(sys.argv[1])
account = tuple(word.encode() for word in sys.argv[2:])


class Inbox:
    async def handle_DATA(self, _server, _session, envelope):
        (folder / "draft").write_bytes(envelope.content)
        ending = "own" if envelope.rcpt_tos == [envelope.mail_from] else "eml"
        (folder / "draft").rename(folder / f"{uuid.uuid4()}.{ending}")
        return "250 OK"


tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain(folder / "certificate.pem", folder / "key.pem")
Controller(
    Inbox(),
    hostname="127.0.0.1",
    port=587,
    ready_timeout=60,
    tls_context=tls,
    require_starttls=True,
    auth_required=True,
    authenticator=lambda *call: AuthResult(success=tuple(call[-1]) == account, handled=False),
).start()
signal.pause()
