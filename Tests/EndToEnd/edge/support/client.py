"""A client of the edge, from one of two addresses."""

import http.client
import json
import ssl
from typing import Any

# Without limits, and with them.
OWN, STRANGER = "127.0.0.1", "127.0.0.2"


class Client:
    """Keeps one connection, as a browser does."""

    def __init__(self, port: int, source: str = OWN, tls: bool = True) -> None:
        context = ssl._create_unverified_context()
        self.connection = (
            http.client.HTTPSConnection(
                "127.0.0.1", port, timeout=30, context=context, source_address=(source, 0))
            if tls else http.client.HTTPConnection(
                "127.0.0.1", port, timeout=30, source_address=(source, 0)))

    def call(
        self, method: str, path: str, body: Any = None, **headers: str
    ) -> tuple[int | str, Any, bytes]:
        """Returns status, headers and body. An answer that never comes has its error as status."""
        headers = {name.replace("_", "-"): value for name, value in headers.items()}
        if body is not None:
            headers["Content-Type"] = "application/json"
            body = body if isinstance(body, str) else json.dumps(body)
        try:
            self.connection.request(method, path, body, headers)
            response = self.connection.getresponse()
            return response.status, response.headers, response.read()
        except (OSError, http.client.HTTPException) as error:
            self.connection.close()
            return repr(error), {}, b""
