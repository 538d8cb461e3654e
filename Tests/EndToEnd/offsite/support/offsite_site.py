"""A backup folder, an encrypted remote, and the commands between them."""

import os
import re
import shutil

from cluster import ROOT
from commands import HOLDFAST, PROGRAMS, attempt, require, run

MANUAL = (ROOT / "Sources/Documentation/Operations/Runbook/Backups.md").read_text()
BRING_ALL_BACK, BRING_BACK = re.findall(r"(?s)```sh\n(rclone .*?)```", MANUAL)


def released_recipe(folder):
    return f"""
        rclone lsf offsite:now --max-age 3m |
            rclone check -q --download {folder} offsite:now --files-from - --match - |
            rclone copy {folder} offsite:now --files-from - --refresh-times
        ls {folder}/*.tar >/dev/null &&
        rclone sync {folder} offsite:now --backup-dir offsite:removed \\
            --exclude '*.{{part,new}}' --local-no-check-updated &&
        rclone delete offsite:removed --min-age 30d"""


def contents(folder):
    return {file.name: file.read_bytes() for file in folder.glob("0*") if file.suffix != ".part"}


class Site:
    """`storage` has the options of the remote `storage:`. Without them, a folder stands in."""

    def __init__(self, path, storage=None, bucket="bucket"):
        self.bucket = f"storage:{bucket}"
        self.path, self.folder, self.state = path, path / "live", path / "state"
        # The machine's own accounts and settings have nothing to do with a test's server.
        own = ("AWS_", "RCLONE_")
        self.environment = {key: os.environ[key] for key in os.environ if not key.startswith(own)}
        self.environment["RCLONE_CONFIG"] = str(path / "rclone.conf")
        self.environment["PATH"] = f"{PROGRAMS}:{os.environ['PATH']}"
        self.settings = {"cwd": path, "env": self.environment}
        require("rclone", "rclone")
        if storage:
            self.rclone("config", "create", "storage", *storage)
        below = f"{self.bucket}/holdfast" if storage else path / "remote"
        self.rclone("config", "create", "offsite", "crypt", f"remote={below}", "password=secret")

    def rclone(self, *words):
        return run("rclone", "--quiet", *words, **self.settings)

    def command(self, *options, nodes="http://127.0.0.1:9"):
        places = ["--follow", self.folder, "--to", "offsite:", "--state", self.state]
        return [HOLDFAST, "offsite", nodes, *places, *options]

    def attempt(self, *options):
        return attempt(*self.command("--once", *options), **self.settings)

    def copy(self, *options):
        return run(*self.command("--once", *options), **self.settings)

    def copy_by_recipe(self):
        # It fails at its end, unless `removed` exists.
        self.rclone("mkdir", "offsite:removed")
        run("sh", "-c", released_recipe(self.folder), **self.settings)

    def fetch(self, place="now"):
        """Runs the manual's commands, which include `verify`. Returns the fetched folder."""
        shutil.rmtree(self.path / "backup", ignore_errors=True)
        run("sh", "-ec", BRING_BACK.replace(":now", f":{place}"), **self.settings)
        return self.path / "backup"

    def is_complete(self):
        return contents(self.fetch()) == contents(self.folder)

    def add_fillers(self, numbers, days_old=0):
        """Adds files that are copied like old files of the log, and that a restore ignores."""
        time = min(self.folder.glob("*.tar")).stat().st_mtime - 1 - days_old * 86_400
        files = [self.folder / f"{0:020}-{number:06}.log" for number in numbers]
        for file in files:
            file.write_text(file.name)
            os.utime(file, (time, time))
        return files
