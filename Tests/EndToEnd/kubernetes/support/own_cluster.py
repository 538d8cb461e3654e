"""A real Kubernetes, whose machines are namespaces of this one."""

import contextlib
import os
import signal
from pathlib import Path

import pytest
from cluster import wait_until
from commands import attempt, run, running

PARTS = Path(__file__).parents[1] / "machines"


class OwnCluster(contextlib.ExitStack):
    def __init__(self, images, folder):
        super().__init__()
        self.images, self.folder, self.machines = images, folder, {}
        self.name = f"holdfast-kubernetes-{os.getpid()}"
        self.config = folder / "root/etc/kubeconfig"

    def boot(self):
        if not Path("/sys/fs/cgroup/cpuset").exists():
            pytest.skip("machines in namespaces need cgroup v1; name a cluster with --kubeconfig")
        self.images.of_machines()
        root = self.folder / "root"
        self.images.build("machine", "-t", "machine")
        self.images.docker("unpack", "machine", root)
        self.callback(wait_until, self.remove_control_groups, "the machines' end")
        enclosed = ["unshare", "--net", PARTS / "enclose", self.name, PARTS / "control-plane", root]
        # The machines end even if the tests are killed.
        plane = self.start("control-plane", "setpriv", "--pdeathsig", "KILL", *enclosed)
        wait_until((root / "etc/ready").exists, "the control plane")
        first = Path(f"/proc/{plane.pid}/task/{plane.pid}/children").read_text().strip()
        self.network = ["nsenter", "--target", first, "--net"]
        self.inside = [*self.network, "--all", "--root", "--wd"]
        self.add(3)

    def start(self, name, *command):
        with (self.folder / f"{name}.log").open("w") as log:
            process = running(*command, stdout=log, stderr=log, env=self.images.environment)
            return self.enter_context(process)

    def control_groups(self):
        return attempt("find", "/sys/fs/cgroup", "-name", self.name, "-prune").stdout.split()

    def remove_control_groups(self):
        attempt("find", "/sys/fs/cgroup", "-type", "d", "-path", f"*/{self.name}*", "-delete")
        return not self.control_groups()

    def add(self, count):
        join = "".join(f"echo $$ >{group}/cgroup.procs;" for group in self.control_groups())
        names = [f"m{len(self.machines) + place + 1}" for place in range(count)]
        for name in names:
            command = [*self.inside, "env", "-i", "/opt/machines/machine", name[1:]]
            self.machines[name] = self.start(name, "sh", "-ec", join + 'exec "$@"', "-", *command)
        kubectl = [*self.network, self.images.tools / "bin/kubectl", "--kubeconfig", self.config]
        kubectl += ["--cache-dir", self.folder / "cache"]
        for name in names:
            for state in ("create", "condition=Ready"):
                run(*kubectl, "wait", f"--for={state}", "--timeout=5m", "node", name)

    def cut_power(self, name):
        """The link goes first, so that no connection is closed."""
        run(*self.inside, "ip", "link", "set", name, "down")
        os.killpg(self.machines[name].pid, signal.SIGKILL)
