"""Follows Kubernetes.md on a real Kubernetes. The tests are the life of one shop, in order."""

import json
import shlex

import pytest
from cluster import ROOT
from commands import run
from desk import OUTSIDE, Desk, eventually, lines
from images import RELEASE, Images
from own_cluster import OwnCluster

pytestmark = [pytest.mark.slow, pytest.mark.timeout(3600)]
SETTINGS = "settings/kustomization.yaml"
CREATE, INITIALISE = lines("--dir tickets"), lines("--new-cluster")
TLS, STRIPE = lines("secret tls"), lines("=stripe-webhook-secret\n")
UPDATE = lines("rollout status deployment -l app")
RESTORE = lines("restore tickets/kubernetes.yaml\n").strip()
OURS = "namespace/holdfast{,-group-1,-outside} priorityclass/holdfast-{nodes,programs}"


@pytest.fixture(scope="module")
def desk(tmp_path_factory, pytestconfig):
    named = pytestconfig.getoption("kubeconfig")
    images = Images(tmp_path_factory.mktemp("images"))
    images.prepare()
    run("sh", "-ec", lines("docker build"), cwd=ROOT, env=images.environment)
    archives = images.of_holdfast()
    with OwnCluster(images, tmp_path_factory.mktemp("machines")) as own:
        if not named:
            own.boot()
        desk = Desk(tmp_path_factory.mktemp("desk"), images, None if named else own)
        config = shlex.quote(named or str(own.config))
        desk.run(f"kubectl --kubeconfig {config} config view --minify --flatten >kubeconfig")
        if named:
            assert not desk.run(f"kubectl get {OURS} --ignore-not-found"), "Holdfast runs there"
            own.callback(desk.run, f"kubectl delete {OURS} --ignore-not-found")
            for archive in archives:
                run(*shlex.split(pytestconfig.getoption("load_image")), archive)
        desk.start_outside()
        yield desk


@pytest.fixture(scope="module")
def production(desk):
    if sum("taints" not in machine["spec"] for machine in desk.get("nodes")) < 3:
        pytest.skip("production needs three machines")


@pytest.fixture(scope="module")
def shop(desk, production):
    """Production, as the last release set it up."""
    desk.take_manifests(RELEASE)
    desk.run(f"PAYMENTS=stripe\n{CREATE}{TLS}{STRIPE}kubectl apply -k $OVERLAY\n{INITIALISE}")
    # Name servers remember for 30 s that a pod didn't exist, so two nodes may not have met yet.
    desk.run("sleep 40")
    return desk


@pytest.fixture
def machines(shop):
    return shop.machines or pytest.skip("the machines of a named cluster are left alone")


def problems(shop):
    status, body = shop.outside("ask", "GET", "/health")
    return set() if status == 200 else {one["code"] for one in body.get("problems", [body])}


def has(shop, order):
    status, kept = shop.outside("ask", "GET", f"/orders/{order['order_id']}")
    return status == 200 and kept["tickets"] == order["tickets"]


def lead_from_busiest_machine(shop):
    """Returns the leader's pod, and sets MACHINE. Spares the machine of the buyers."""
    spared = shop.get("pods -n holdfast-outside")[0]["spec"]["nodeName"]
    busy = [pod["spec"]["nodeName"] for pod in shop.pods("edge") + shop.pods("payments")]
    nodes = {pod["spec"]["nodeName"]: pod["metadata"]["name"] for pod in shop.pods("node")}
    machine = shop.environment["MACHINE"] = max(sorted(nodes.keys() - {spared}), key=busy.count)
    shop.run(f"operate cluster transfer {nodes[machine][-1]}")
    return nodes[machine]


def test_trial_sells_a_seat(desk):
    desk.take_manifests()
    desk.run(CREATE + lines("kubernetes/trial") + INITIALISE)
    assert '{"status":"ready"}' in desk.run(lines("8102/readyz"))
    assert desk.outside("buy", url="http://holdfast-edge.holdfast")["status"] == "confirmed"
    # The last release's edges would keep the trial's addresses, which are cached for so long.
    desk.run("kubectl delete namespace holdfast; rm -r tickets; sleep 30")


def test_own_checkout_sells_without_a_payment_program(desk, production):
    desk.take_manifests()
    desk.edit(SETTINGS, "# - ../own", "- ../own")
    desk.run(f"PAYMENTS=own\n{CREATE}{TLS}kubectl apply -k $OVERLAY\n{INITIALISE}")
    assert not desk.pods("payments")
    key = (desk.folder / "tickets/seller-key").read_text().strip()
    assert desk.outside("check_out", key) == ["no_provider", "confirmed"]
    eventually(lambda: not problems(desk))
    desk.run("kubectl delete namespace holdfast; rm -r tickets")


def test_released_cluster_takes_the_new_manifests_and_version_and_keeps_its_volumes(shop):
    claims = {claim["metadata"]["uid"] for claim in shop.get("pvc")}
    shop.order = shop.outside("buy")
    shop.take_manifests()
    with shop.sale("upgrade"):
        shop.run(UPDATE)
    assert claims == {claim["metadata"]["uid"] for claim in shop.get("pvc")}
    assert len(shop.pods("edge")) >= 2
    eventually(lambda: not problems(shop))


def test_backup_file_can_be_downloaded_twice(shop):
    shop.run(lines("from_here backup") * 2 + "ls backup-*.tar | xargs -n1 holdfast verify")


def test_strangers_reach_only_the_edges(shop, machines):
    for address in ("holdfast-1.holdfast:8101", "holdfast-payments.holdfast:10100"):
        assert shop.outside("ask", "GET", "/healthz", f"http://{address}")[0] == 0


def test_stale_backup_is_not_opened_and_the_cluster_stays_as_it_was(shop):
    shop.run("kubectl scale deployment holdfast-backup --replicas=0")
    shop.settle()
    order = shop.outside("buy")
    assert "could sell seats twice" in shop.run(f"{RESTORE} --open", status=1)
    shop.settle()
    eventually(lambda: has(shop, order))


def test_restore_in_the_middle_of_a_sale_loses_nothing(shop):
    with shop.sale("restore", is_planned=False):
        # The script is interrupted. The next run must keep what the new cluster has sold.
        wait = 'until [ "$(kubectl get sts -o jsonpath={..spec.replicas})" = $0 ]; do sleep 1; done'
        shop.run(f"{RESTORE} --open & sh -c '{wait}' 0; sh -c '{wait}' 3; kill $!")
        shop.outside("new_event", 1)
        assert "Finishing" in shop.run(f"{RESTORE} --open")
    eventually(lambda: not problems(shop))


def test_deleting_the_leaders_pod_fails_no_call(shop):
    leader = lead_from_busiest_machine(shop)
    with shop.sale("leader's pod deleted"):
        shop.run(f"kubectl delete pod {leader}")


def test_draining_the_leaders_machine_fails_no_call(shop, machines):
    lead_from_busiest_machine(shop)
    with shop.sale("machine drained"):
        shop.run(lines("kubectl drain"))


def test_moving_to_blue_and_switching_to_green_fails_no_call(shop):
    with shop.sale("moved to blue and green"):
        shop.run(lines("holdfast-colour=blue"))
        shop.environment["OVERLAY"] = "cluster-configs/kubernetes/blue-green"
        assert "Restarting" not in shop.run(UPDATE)
    with shop.sale("colours switched"):
        shop.edit("blue-green/kustomization.yaml", "value: blue", "value: green")
        shop.run(lines("holdfast-payments-blue") + "sleep 25")
    assert "/commit" in shop.run("kubectl logs -l holdfast-colour=green")


def test_node_restarts_while_edges_wait_for_a_processor(shop, machines):
    shop.edit(SETTINGS, "minReplicas, value: 2", "minReplicas, value: 8")
    shop.run("kubectl apply -k $OVERLAY")
    eventually(lambda: len(shop.pods("edge")) == 16)
    shop.run("kubectl delete pod holdfast-1")
    eventually(lambda: "1/1" in shop.run("kubectl get pod holdfast-1 --ignore-not-found"))
    assert any("nodeName" not in pod["spec"] for pod in shop.pods("edge"))


def test_lost_site_is_restored_from_a_file_with_mail_and_webhooks(shop):
    shop.take_manifests()
    for program in ("mail", "webhooks"):
        shop.edit(SETTINGS, f"# - ../{program}", f"- ../{program}")
    shop.environment["RECEIVER_URL"] = "http://outside.holdfast-outside/"
    shop.run("kubectl delete namespace holdfast\n" + CREATE[CREATE.index("kubectl") :])
    shop.run(TLS + STRIPE + lines("holdfast-mail") + "kubectl apply -k $OVERLAY")
    shop.run("BACKUP_FILE=$(ls backup-*.tar | tail -1)\n" + lines("--file"))
    shop.settle()
    eventually(lambda: shop.outside("ask", "GET", "/ledger")[0] == 503)
    export = "id,Amount,Amount Refunded,Currency,holdfast_attempt (metadata)\n"
    (shop.folder / "payments.csv").write_text(f"{export}ch_1,9.00,0,eur,pay_{'0' * 29}\n")
    repair = lines("order compare").strip()
    assert "stay locked out" in shop.run(repair, status=3)
    assert "is on sale again" in shop.run(f"{repair} --unlock", status=3)
    eventually(lambda: has(shop, shop.order))
    order = shop.outside("buy", shop.order["event_id"])
    received = ("To: ada@example.org", "cluster.restored", f'"order_id":"{order["order_id"]}"')
    eventually(lambda: all(one in shop.run(f"{OUTSIDE} logs outside") for one in received))
    assert shop.order["order_id"] not in shop.run(f"{OUTSIDE} logs outside")
    eventually(lambda: not problems(shop))


def test_programs_find_services_that_were_deleted_and_applied_again(shop):
    shop.run("kubectl delete service holdfast-{1,2,3,payments}; kubectl apply -k $OVERLAY")
    # Connections to the old addresses end only with their pods.
    # kubectl may wait for ever if a deleted pod's name is used again at once.
    shop.run("kubectl delete pod holdfast-{1,2,3} --wait=false")
    shop.settle()
    assert shop.outside("buy")["status"] == "confirmed"
    eventually(lambda: shop.outside("ask", "POST", "/webhooks")[0] == 400)
    eventually(lambda: not problems(shop))


def test_health_reports_programs_that_have_stopped(shop):
    shop.run("kubectl delete deployment holdfast-{backup,mail,webhooks}")
    eventually(lambda: problems(shop) == {"backup_stale", "mail_failing", "webhooks_failing"})
    shop.take_manifests()
    shop.run("kubectl apply -k $OVERLAY")


def test_leaders_machine_dies_and_is_replaced(shop, machines):
    machines.add(1)
    lead_from_busiest_machine(shop)
    with shop.sale("machine dies", is_planned=False):
        machines.cut_power(shop.environment["MACHINE"])
        shop.run("sleep 5; operate cluster status")
        shop.run('kubectl wait --for=condition=Ready=Unknown --timeout=3m node "$MACHINE"')
        shop.run(lines("CLAIMS=") + lines("xargs"))


def test_autoscaler_adds_an_edge_under_load(shop, machines):
    count = len(shop.pods("edge"))
    ready = "kubectl get deployment holdfast-edge -o jsonpath={.status.readyReplicas}"
    load = f"{shop.buyers_command('knock')} >/dev/null & " * 2
    eventually(lambda: int(shop.run(f"{load}wait; {ready}")) > count)


def test_node_is_added_and_removed(shop, machines):
    def member_count():
        return len(json.loads(shop.run("operate cluster status --json"))["members"])

    machines.add(3)
    shop.run(lines("cluster add"))
    assert member_count() == 4
    shop.run(lines("cluster remove"))
    assert member_count() == 3


def test_second_group_sells_behind_the_same_edges(shop, machines):
    shop.run(lines("--beside") + lines("webhook-secret-1"))
    shop.run(lines("two-groups/group-1") + INITIALISE)
    shop.run(lines("two-groups/group-0"))
    assert shop.outside("buy", None, 1)["status"] == "confirmed"
    assert shop.outside("ask", "POST", "/webhooks/1")[0] == 400
    eventually(lambda: not problems(shop))
