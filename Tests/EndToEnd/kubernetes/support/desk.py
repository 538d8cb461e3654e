"""An operator's shell, with a copy of the manifests and a kubeconfig of its own."""

import contextlib
import json
import re
import shlex
import shutil
import subprocess
import tempfile
import time

from cluster import ROOT
from commands import PROGRAMS, run, running
from images import SUITE

PAGE = (ROOT / "Sources/Documentation/Operations/Kubernetes.md").read_text()
BLOCKS = [text for _, text in re.findall(r"^( *)```sh\n(.*?)^\1```", PAGE, re.M | re.S)]
OUTSIDE = "kubectl -n holdfast-outside"
PURCHASES_PER_SECOND = 200


def lines(words):
    """The manual's only block of commands with these words."""
    [block] = [block for block in BLOCKS if words in block]
    return block


def eventually(condition):
    deadline = time.monotonic() + 400
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(2)


class Desk:
    def __init__(self, folder, images, machines):
        self.folder, self.machines, self.url = folder, machines, "https://holdfast-edge.holdfast"
        self.environment = {name: images.environment[name] for name in ("IMAGES", "SWIFT")}
        self.environment |= {
            "PATH": f"{SUITE}:{PROGRAMS}:{images.tools}/bin:{images.environment['PATH']}",
            "HOME": str(folder),
            "KUBECONFIG": str(folder / "kubeconfig"),
        }

    def start(self, commands, **options):
        shell = [*(self.machines.network if self.machines else []), "bash", "-ec"]
        options |= {"cwd": self.folder, "env": self.environment, "stdin": subprocess.DEVNULL}
        return running(*shell, lines("operate()") + commands, **options)

    def run(self, commands, status=0):
        """Returns the output, and ends what the commands have left in the background."""
        with tempfile.TemporaryFile("w+") as output:
            started = self.start(commands, stdout=output, stderr=output)
            with started as shell, contextlib.suppress(subprocess.TimeoutExpired):
                shell.wait(420)
            output.seek(0)
            text = output.read()
        assert shell.returncode == status, commands + text
        return text

    def get(self, what):
        return json.loads(self.run(f"kubectl get {what} -o json"))["items"]

    def pods(self, component):
        return self.get(f"pods -l app.kubernetes.io/component={component}")

    def settle(self):
        """Waits until all pods are ready, and none is ending."""
        listing = "kubectl get pods --no-headers"
        eventually(lambda: re.fullmatch(r"(\S+ +1/1 +Running.*\n)+", self.run(listing)))

    def edit(self, name, old, new):
        file = self.folder / "cluster-configs/kubernetes" / name
        assert old in file.read_text()
        file.write_text(file.read_text().replace(old, new))

    def take_manifests(self, commit=None):
        shutil.rmtree(self.folder / "cluster-configs", ignore_errors=True)
        self.environment.pop("OVERLAY", None)
        if commit:
            self.run(f"git -C {shlex.quote(str(ROOT))} archive {commit} cluster-configs | tar -x")
        else:
            shutil.copytree(ROOT / "cluster-configs", self.folder / "cluster-configs")
            self.edit("settings/kustomization.yaml", '&version "1"', '&version "2"')
        stand_in = "=10000\n            - --provider-url=http://outside.holdfast-outside:443"
        self.edit("base/payments/payments.yaml", "=12", stand_in)

    def start_outside(self):
        shutil.copytree(SUITE / "outside", self.folder / "files", dirs_exist_ok=True)
        shutil.copy(ROOT / "Sources/Clients/python/holdfast.py", self.folder / "files")
        self.run(f"""
            echo sk_test_1 >stripe-key
            echo whsec_1 | tee stripe-webhook-secret stripe-webhook-secret-1
            echo "whsec_$(openssl rand -base64 32)" >webhook-secret
            printf '%s\\n' 'account default' 'host outside.holdfast-outside' 'from a@b.example' \\
                >msmtprc
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=holdfast-edge.holdfast \\
                -keyout certificate-key.pem -out certificate.pem
            cp stripe-* certificate.pem files
            kubectl create namespace holdfast-outside
            {OUTSIDE} create configmap files --from-file=files
            until {OUTSIDE} apply -f files/pod.yaml; do sleep 1; done
            {OUTSIDE} wait --for=condition=Ready --timeout=5m pod/outside""")

    def buyers_command(self, function, *values, url=None):
        words = f"{url or self.url} $(cat tickets/{{admin,shop}}-key) {function} "
        words += shlex.join(map(json.dumps, values))
        return f"{OUTSIDE} exec outside -- python3 buyers.py {words}"

    def outside(self, function, *values, url=None):
        """Calls a function of outside/buyers.py."""
        output = self.run(self.buyers_command(function, *values, url=url))
        # The client logs each retry, and `run` mixes that into the output.
        return json.loads(re.sub(r"(?m)^Holdfast: .*\n", "", output))

    @contextlib.contextmanager
    def sale(self, event, is_planned=True):
        """Sells during the block and until all pods are ready, then checks and prints the sale."""
        command = self.buyers_command("sell", PURCHASES_PER_SECOND)
        with self.start(command, stdout=subprocess.PIPE, text=True) as buyers:
            assert buyers.stdout.readline() == "selling\n"
            try:
                yield
                self.settle()
            finally:
                self.run(f"sleep 3; {OUTSIDE} exec outside -- touch /tmp/stop")
            report = json.load(buyers.stdout)
        history = self.folder / "history.jsonl"
        history.write_text(report.pop("history"))
        print(f"\n{event}: {report}\n{run(PROGRAMS / 'holdfast-sim', 'check', history)}")
        assert report["sold"] > 0
        assert report["lost"] == report["sold_twice"] == report["charges_without_order"] == 0
        assert not (is_planned and report["failed_attempts"])
