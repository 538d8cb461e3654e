"""The calls of Backblaze B2's own API that rclone makes, for one bucket. Like B2, it keeps every
version of a file until that version is deleted by its id."""

import contextlib
import hashlib
import itertools
import json
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, unquote, urlsplit


class Bucket(ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.remote = ["b2", "account=a", "key=k", f"endpoint={self.url}"]
        # The newest version comes first.
        self.versions, self.bodies, self.calls, self.forbidden = [], {}, [], set()
        self.ids, self.lock = itertools.count(), threading.Lock()

    def add(self, name, body, info, action="upload"):
        version = {"fileId": str(next(self.ids)), "fileName": name, "action": action}
        version |= {"size": len(body), "contentLength": len(body), "fileInfo": info}
        version |= {"contentSha1": hashlib.sha1(body).hexdigest()}
        version["uploadTimestamp"] = int(time.time() * 1000)
        self.versions.insert(0, version)
        self.bodies[version["fileId"]] = body
        return version

    def visible(self):
        newest = {version["fileName"]: version for version in reversed(self.versions)}
        return [version for version in newest.values() if version["action"] == "upload"]

    def answer(self, call, asked):
        match call:
            case "b2_authorize_account":
                storage = {"apiUrl": self.url, "downloadUrl": self.url}
                return storage | {"apiInfo": {"storageApi": storage}, "authorizationToken": "t"}
            case "b2_list_buckets":
                return {"buckets": [{"bucketId": "b", "bucketName": "bucket"}]}
            case "b2_create_bucket":
                return {"bucketId": "b", "bucketName": "bucket"}
            case "b2_get_upload_url":
                return {"uploadUrl": f"{self.url}/upload", "authorizationToken": "t"}
            case "b2_list_file_names":
                return page(self.visible(), asked)
            case "b2_list_file_versions":
                return page(self.versions, asked)
            case "b2_hide_file":
                return self.add(asked["fileName"], b"", {}, "hide")
            case "b2_copy_file":
                [source] = [one for one in self.versions if one["fileId"] == asked["sourceFileId"]]
                info = asked.get("fileInfo") or source["fileInfo"]
                return self.add(asked["fileName"], self.bodies[source["fileId"]], info)
            case "b2_delete_file_version":
                self.versions = [one for one in self.versions if one["fileId"] != asked["fileId"]]
                return asked
        raise NotImplementedError(call)


def page(versions, asked):
    prefix, files = asked.get("prefix", ""), []
    for version in sorted(versions, key=lambda one: one["fileName"]):
        name = version["fileName"]
        if name.startswith(prefix) and name >= asked.get("startFileName", ""):
            head, slash, _ = name.removeprefix(prefix).partition("/")
            folder = {"fileName": f"{prefix}{head}/", "action": "folder"}
            entry = folder if slash and asked.get("delimiter") else version
            files += [] if entry in files[-1:] else [entry]
    return {"files": files}


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        bucket, url = self.server, urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        call = "download" if url.path.startswith("/file/") else url.path.rpartition("/")[2]
        with bucket.lock:
            bucket.calls.append(call)
            if call in bucket.forbidden:
                self.reply(403, {"status": 403, "code": "access_denied", "message": "forbidden"})
            elif call == "upload":
                has_checksum = self.headers["X-Bz-Content-Sha1"] == "hex_digits_at_end"
                time = self.headers["X-Bz-Info-src_last_modified_millis"]
                name, body = self.headers["X-Bz-File-Name"], body[:-40] if has_checksum else body
                self.reply(200, bucket.add(unquote(name), body, {"src_last_modified_millis": time}))
            elif call in ("download", "b2_download_file_by_id"):
                name = unquote(url.path).removeprefix("/file/bucket/")
                ids = parse_qs(url.query).get("fileId", [])
                found = [v for v in bucket.visible() if v["fileName"] == name or v["fileId"] in ids]
                self.send_file(found[0]) if found else self.reply(404, {"status": 404})
            else:
                self.reply(200, bucket.answer(call, json.loads(body or "{}")))

    do_GET = do_HEAD = do_POST

    def send_file(self, version):
        headers = {f"X-Bz-Info-{name}": value for name, value in version["fileInfo"].items()}
        headers |= {"X-Bz-File-Id": version["fileId"], "X-Bz-File-Name": version["fileName"]}
        headers["X-Bz-Content-Sha1"] = version["contentSha1"]
        headers["X-Bz-Upload-Timestamp"] = version["uploadTimestamp"]
        self.reply(200, self.server.bodies[version["fileId"]], headers)

    def reply(self, status, body, headers=None):
        body = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response(status)
        for name, value in ({"Content-Length": len(body)} | (headers or {})).items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def b2_bucket():
    with Bucket() as bucket:
        threading.Thread(target=bucket.serve_forever, daemon=True).start()
        try:
            yield bucket
        finally:
            bucket.shutdown()
