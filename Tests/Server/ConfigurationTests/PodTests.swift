import TestSupport
import Testing

/// The script that a pod runs before each start of its node.
@Suite struct PodTests {
    /// Runs the script with a fake `holdfast` that prints its arguments.
    private func prepare(_ values: [String: String]) throws -> String {
        let folder = try TemporaryDirectory()
        let script = #"""
            printf '#!/bin/sh\necho "$*"\n' >"$1/holdfast"
            chmod 700 "$1/holdfast"
            cd cluster-configs/kubernetes/base/nodes
            PATH=$1:$PATH exec sh prepare-node.sh node.json "$1/node.json"
            """#
        let variables = [
            "PATH": "/usr/bin:/bin", "FIRST_MEMBERS": "3", "PAYMENTS": "simulated",
            "CLUSTER_ID": "c1", "ADMIN_KEY_SHA256": "a", "SHOP_KEY_SHA256": "b",
            "MEMORY": "1073741824", "CLUSTER_SECRET": "s",
        ].merging(values) { $1 }.map { "\($0)=\($1)" }
        let run = try ProgramRun(
            "/usr/bin/env", ["-i"] + variables + ["bash", "-euc", script, "bash", folder.path])
        #expect(run.exitCode == 0, "\(run.errors)")
        return run.output
    }

    /// A pod's volume may be new because the old one was lost, and so may all the others.
    @Test(arguments: ["holdfast-1", "holdfast-3", "holdfast-4"])
    func aPodNeverFoundsACluster(_ name: String) throws {
        let commandLine = try prepare(["POD_NAME": name])
        #expect(commandLine.hasPrefix("init --join --config "), "\(commandLine)")
    }
}

/// `cluster-configs/kubernetes/update`, with fake `kubectl` and `sleep` programs.
@Suite struct PodUpdateTests {
    /// The pods that the script deletes while the cluster's state stays as given. Each line has a
    /// pod, its revision, and whether it is ready. The current revision is `new`.
    private func deleted(_ pods: [String]) throws -> [String] {
        let folder = try TemporaryDirectory()
        let script = #"""
            printf '%s\n' "$2" >"$1/pods"
            cat >"$1/kubectl" <<'END'
            #!/bin/sh
            case "$*" in
                *statefulset*) echo 2 2 3 new ;;
                *"get pods"*) cat "${0%/*}/pods" ;;
                *"delete pod "*) echo "$3" >&3 ;;
            esac
            END
            printf '#!/bin/sh\necho >>"$0.calls"; [ "$(wc -l <"$0.calls")" -lt 4 ] || kill $PPID' \
                >"$1/sleep"
            chmod 700 "$1/kubectl" "$1/sleep"
            PATH=$1:$PATH cluster-configs/kubernetes/update 3>&1 >/dev/null || true
            """#
        let run = try ProgramRun(script: script, folder.path, pods.joined(separator: "\n"))
        return run.output.split(separator: "\n").map(String.init)
    }

    @Test(
        arguments: [
            (["a old True", "b old True", "c new True"], "b"),
            (["a new True", "b new True", "c new True"], nil),
            // Another pod is down, terminating, or missing.
            (["a old True", "b new False", "c new True"], nil),
            (["a old True", "b new True2026-12-23T10:00:00Z", "c new True"], nil),
            (["a old True", "c new True"], nil),
            // An update that does not start is rolled back, but not while two pods are down.
            (["a new True", "b bad False", "c new True"], "b"),
            (["a new False", "b bad False", "c new True"], nil),
        ])
    func anUpdateRestartsANodeOnlyWhileAllOthersAreReady(_ pods: [String], _ restarted: String?)
        throws
    {
        #expect(try deleted(pods).first == restarted)
    }
}
