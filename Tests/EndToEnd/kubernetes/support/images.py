"""Builds the Dockerfile and the tests' images, without a registry."""

import os
import re
import shutil
from pathlib import Path

import pytest
from cluster import ROOT
from commands import PROGRAMS, attempt, require, run

SUITE = Path(__file__).parents[1]
RELEASE = "d1aa91a1"
NGINX = re.search(
    "image: nginx:(.*)", (ROOT / "cluster-configs/kubernetes/base/edge/edge.yaml").read_text()
)[1]
# Later versions of Kubernetes don't run with Debian 12's containerd.
PACKAGES = ["kubernetes-server=1.34", "kubernetes-client=1.34", "coredns", "etcd", f"nginx={NGINX}"]


class Images:
    def __init__(self, folder):
        if os.geteuid() or attempt("unshare", "--mount", "true").returncode:
            pytest.skip("building images needs root and namespaces")
        if not shutil.which("micromamba"):
            pytest.skip("micromamba is needed to install Kubernetes")
        require("buildah", "buildah")
        self.folder, self.tools, self.context = folder, folder / "tools", folder / "context"
        runtime = re.search(
            r'"runtimeResourcePath": "(.*)/lib/swift"', run("swift", "-print-target-info")
        )
        self.environment = os.environ | {"IMAGES": str(folder), "SWIFT": runtime[1]}
        self.environment["PATH"] = f"{SUITE}:{os.environ['PATH']}"

    def docker(self, *words):
        return run("docker", *words, env=self.environment, cwd=self.folder)

    def build(self, stage, *options):
        self.docker("build", "-f", SUITE / "Containerfile", "--target", stage, *options, "context")

    def prepare(self):
        """Installs Kubernetes, and makes the Dockerfile's two base images."""
        install = ["micromamba", "create", "-yq", "-r", self.folder / "cache", "-c", "conda-forge"]
        run(*install, "-p", self.tools, *PACKAGES)
        self.context.mkdir()
        debian = self.folder / "debian"
        bootstrap = [require("debootstrap", "debootstrap"), "--variant=minbase", "bookworm", debian]
        run("unshare", "--mount", "--pid", "--fork", "--mount-proc", *bootstrap)
        run("sh", "-c", "rm -r dev/* usr/share/doc usr/share/locale var/cache/apt", cwd=debian)
        (debian / "etc/dpkg/dpkg.cfg.d/fast").write_text("force-unsafe-io\n")
        self.docker("from", "--name", "debian", "scratch")
        self.docker("copy", "debian", debian, "/")
        path = "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
        self.docker("config", "--env", path, "debian")
        self.docker("commit", "--rm", "debian", "docker.io/library/debian:bookworm-slim")
        self.build("swift", "-t", "docker.io/library/swift:6.3-bookworm")

    def archive(self, image, name):
        """Returns a file from which a cluster loads the image under this name."""
        file = self.folder / (re.sub(r"\W", "-", name) + ".tar")
        file.unlink(missing_ok=True)
        self.docker("push", image, f"docker-archive:{file}:{name}")
        return file

    def with_program(self, stage, program, name):
        """Builds a stage that has this program, and its libraries that aren't the system's."""
        root = self.context / stage
        (root / "usr/local/bin").mkdir(parents=True, exist_ok=True)
        (root / "usr/lib").mkdir(exist_ok=True)
        run("strip", "-o", root / "usr/local/bin" / Path(program).name, program)
        for library in re.findall(r"=> (/(?!lib/)\S+)", run("ldd", program)):
            shutil.copy(library, root / "usr/lib")
        self.build(stage, "-t", stage)
        return self.archive(stage, name)

    def of_holdfast(self):
        """Version 1 has the last release's node, and version 2 is the Dockerfile's image."""
        released = run(ROOT / "scripts/parts/release-program", RELEASE).splitlines()[-1]
        return [
            self.archive("holdfast:trial", "holdfast:trial"),
            self.archive("holdfast:trial", "registry.example/holdfast:2"),
            self.with_program("released", released, "registry.example/holdfast:1"),
            self.with_program("outside", PROGRAMS / "holdfast-stand-in", "holdfast-outside:1"),
        ]

    def of_machines(self):
        self.build("pause", "-t", "pause")
        nginx = self.with_program("nginx", self.tools / "sbin/nginx", f"nginx:{NGINX}")
        return [nginx, self.archive("pause", "pause:1")]
