"""Rendered manifests, and what must hold in them that no schema can say."""

import base64
import collections
import copy
import re
import subprocess

import pytest
from cluster import ROOT

FOLDER = ROOT / "cluster-configs" / "kubernetes"
# The release of Kubernetes whose schemas count. requirements.txt has the package for it.
RELEASE = "1.34"


def fail(words):
    pytest.fail(words)


def require_tools():
    version = subprocess.run(
        "kubectl version --client", shell=True, text=True, capture_output=True).stdout
    if not re.search(r"Kustomize Version: v([5-9]|\d\d)", version):
        pytest.skip("kubectl 1.27 or later is needed, and Debian 12's packages have none")


def render(folder):
    """The objects that `kubectl apply -k` would send."""
    import yaml
    result = subprocess.run(["kubectl", "kustomize", folder], text=True, capture_output=True)
    if result.returncode or result.stderr:
        fail(f"kubectl kustomize {folder}: {result.stderr}")
    return Manifests(yaml.safe_load_all(result.stdout))


# What makes objects is printed instead, and all else is left out. The image's program is in
# `programs`.
DRY_COMMANDS = """
set -eu
kubectl() {
    case "$1 $2" in
        'create configmap' | 'create secret')
            command kubectl "$@" --dry-run=client --output=yaml >&3
            echo --- >&3 ;;
        'apply -f')
            cat "$3" >&3
            echo --- >&3 ;;
    esac
}
docker() {
    while [ "$1" != holdfast ]; do shift; done
    "programs/$@"
}
"""


def objects_by_hand(folder):
    """Runs the README's commands that make ConfigMaps and Secrets, in a folder with the files that
    they take. Returns the objects."""
    import yaml
    blocks = re.findall(r"^( *)```sh\n(.*?)^\1```", (FOLDER / "README.md").read_text(), re.M | re.S)
    commands = [text for _, text in blocks if re.search("holdfast new-cluster|create secret", text)]
    result = subprocess.run(
        ["bash", "-c", "exec 3>objects\n" + DRY_COMMANDS + "".join(commands)],
        cwd=folder, text=True, capture_output=True)
    if result.returncode:
        fail(f"the README's commands: {result.stderr}")
    return [item for item in yaml.safe_load_all((folder / "objects").read_text()) if item]


def selects(selector, labels):
    return all(labels.get(name) == value for name, value in (selector or {}).items())


class Manifests:
    def __init__(self, objects):
        self.objects = list(objects)

    def of(self, *kinds):
        return [item for item in self.objects if item["kind"] in kinds]

    def find(self, kind, name):
        for item in self.of(kind):
            if item["metadata"]["name"] == name:
                return item
        return None

    def pods(self):
        """The pods that begin with: name, workload and labels of each."""
        for workload in self.of("StatefulSet", "Deployment"):
            name, spec = workload["metadata"]["name"], workload["spec"]
            labels = spec["template"]["metadata"]["labels"]
            first = spec.get("ordinals", {}).get("start", 0)
            for number in range(first, first + spec.get("replicas", 1)):
                pod = f"{name}-{number}"
                own = {"statefulset.kubernetes.io/pod-name": pod}
                yield pod, workload, {
                    **labels, **(own if workload["kind"] == "StatefulSet" else {})}

    def data(self, kind, name):
        """A ConfigMap's or a Secret's entries, as bytes."""
        item = self.find(kind, name)
        if item is None:
            return None
        entries = {key: text.encode() for key, text in item.get("data", {}).items()}
        if kind == "Secret":
            plain = {key: text.encode() for key, text in item.get("stringData", {}).items()}
            return {key: base64.b64decode(text) for key, text in entries.items()} | plain
        return entries

    def allows(self, source, target, port):
        """Whether policies let a pod with these labels connect to another one's port. None as the
        source is somebody outside."""
        def permits(labels, direction, peer):
            rules = [
                rule for policy in self.of("NetworkPolicy")
                if selects(policy["spec"]["podSelector"].get("matchLabels"), labels)
                and direction in policy["spec"]["policyTypes"]
                for rule in policy["spec"].get(direction.lower()) or [{"ports": []}]]
            end = "from" if direction == "Ingress" else "to"
            return not rules or any(
                ("ports" not in rule or port in [entry["port"] for entry in rule["ports"]])
                and (end not in rule or peer is not None and any(
                    selects(other["podSelector"]["matchLabels"], peer) for other in rule[end]))
                for rule in rules)
        return permits(target, "Ingress", source) and (
            source is None or permits(source, "Egress", target))


class Checker:
    """Collects what is wrong with an overlay."""

    def __init__(self, manifests, by_hand):
        self.manifests = manifests
        self.all = Manifests(manifests.objects + by_hand)
        self.findings = []

    def expect(self, condition, item, words):
        if not condition:
            self.findings.append(f"{item['kind']} {item['metadata']['name']}: {words}")

    def run(self):
        self.check_schemas()
        names = collections.Counter(
            (item["kind"], item["metadata"]["name"]) for item in self.all.objects)
        for (kind, name), count in names.items():
            if count > 1:
                self.findings.append(f"{kind} {name}: there are {count}")
        for workload in self.manifests.of("StatefulSet", "Deployment"):
            self.check_workload(workload)
        for service in self.manifests.of("Service"):
            self.check_service(service)
        self.check_selectors()
        self.check_strangers()
        return self.findings

    def check_schemas(self):
        import kubernetes_validate
        for item in self.all.objects:
            try:
                # It changes what it is given.
                kubernetes_validate.validate(copy.deepcopy(item), RELEASE, strict=True)
            except kubernetes_validate.ValidationError as error:
                self.expect(False, item, f"{'.'.join(map(str, error.path))}: {error.message}")

    def check_entries(self, item, kind, name, keys=()):
        data = self.all.data(kind, name)
        self.expect(data is not None, item, f"there is no {kind} {name}")
        for key in keys if data is not None else ():
            self.expect(key in data, item, f"{kind} {name} has no {key}")

    def check_workload(self, item):
        spec = item["spec"]
        template = spec["template"]
        pod = template["spec"]
        self.expect(
            selects(spec["selector"]["matchLabels"], template["metadata"]["labels"]), item,
            "its selector is not for its pods")
        if item["kind"] == "StatefulSet":
            service = self.all.find("Service", spec["serviceName"])
            self.expect(
                service and service["spec"].get("clusterIP") == "None", item,
                f"there is no headless Service {spec['serviceName']}")
        for volume in pod.get("volumes", []):
            for source in volume.get("projected", {}).get("sources", [volume]):
                self.check_volume(item, source)
        volumes = {volume["name"] for volume in pod.get("volumes", [])} | {
            claim["metadata"]["name"] for claim in spec.get("volumeClaimTemplates", [])}
        for container in pod.get("initContainers", []) + pod["containers"]:
            self.check_container(item, container, volumes)
            self.check_restrictions(item, pod["securityContext"] | container["securityContext"])

    def check_restrictions(self, item, context):
        """What a namespace with `pod-security.kubernetes.io/enforce=restricted` asks for, and a
        root that nobody writes to."""
        wanted = {
            "runAsNonRoot": True, "allowPrivilegeEscalation": False, "readOnlyRootFilesystem": True,
            "seccompProfile": {"type": "RuntimeDefault"}, "capabilities": {"drop": ["ALL"]}}
        for name, value in wanted.items():
            self.expect(context.get(name) == value, item, f"{name} is not {value}")

    def check_volume(self, item, source):
        if "configMap" in source:
            kind, value = "ConfigMap", source["configMap"]
        elif "secret" in source:
            kind, value = "Secret", source["secret"]
        elif "persistentVolumeClaim" in source:
            name = source["persistentVolumeClaim"]["claimName"]
            self.expect(
                self.all.find("PersistentVolumeClaim", name), item, f"there is no claim {name}")
            return
        else:
            return
        keys = [entry["key"] for entry in value.get("items", [])]
        self.check_entries(item, kind, value.get("secretName", value.get("name")), keys)

    def check_container(self, item, container, volumes):
        for mount in container.get("volumeMounts", []):
            self.expect(mount["name"] in volumes, item, f"there is no volume {mount['name']}")
        self.expect(
            re.search(":[^/]+$", container["image"]), item, f"{container['image']} has no version")
        for source in container.get("envFrom", []):
            self.check_entries(item, "ConfigMap", source["configMapRef"]["name"])
        for variable in container.get("env", []):
            for reference, kind in (("configMapKeyRef", "ConfigMap"), ("secretKeyRef", "Secret")):
                value = variable.get("valueFrom", {}).get(reference)
                if value:
                    self.check_entries(item, kind, value["name"], [value["key"]])
        ports = {port["name"] for port in container.get("ports", [])}
        for name, probe in container.items():
            if name.endswith("Probe"):
                port = probe.get("httpGet", probe.get("tcpSocket"))["port"]
                self.expect(port in ports, item, f"{name}: there is no port {port}")

    def check_service(self, item):
        spec = item["spec"]
        pods = [workload for _, workload, labels in self.manifests.pods()
                if selects(spec["selector"], labels)]
        self.expect(pods, item, "it selects no pod")
        for port in spec["ports"]:
            for workload in pods:
                self.expect(
                    container_port(workload, port["targetPort"]), item,
                    f"{workload['metadata']['name']} has no port {port['targetPort']}")

    def check_selectors(self):
        labels = [labels for _, _, labels in self.manifests.pods()]
        for item in self.manifests.of("PodDisruptionBudget", "NetworkPolicy"):
            spec = item["spec"]
            selector = spec.get("selector", spec.get("podSelector"))["matchLabels"]
            self.expect(
                any(selects(selector, own) for own in labels), item, "it selects no pod")
        for item in self.manifests.of("HorizontalPodAutoscaler"):
            target = item["spec"]["scaleTargetRef"]
            workload = self.manifests.find(target["kind"], target["name"])
            self.expect(workload, item, f"there is no {target['kind']} {target['name']}")
            self.expect(
                workload and "replicas" not in workload["spec"], item,
                "each `kubectl apply` would undo what it did")


    def check_strangers(self):
        """Whoever comes from outside reaches the edges, and nothing behind them."""
        for _, workload, labels in self.manifests.pods():
            for container in workload["spec"]["template"]["spec"]["containers"]:
                for port in container["ports"]:
                    number = port["containerPort"]
                    self.expect(
                        self.manifests.allows(None, labels, number) == (number in (8080, 8443)),
                        workload, f"policies are wrong about strangers at port {number}")


def container_port(workload, name):
    """The number behind a port's name; None when no container has it."""
    for container in workload["spec"]["template"]["spec"]["containers"]:
        for port in container.get("ports", []):
            if name in (port["name"], port["containerPort"]):
                return port["containerPort"]
    return None
