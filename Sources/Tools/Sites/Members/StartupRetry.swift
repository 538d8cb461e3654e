import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// Retries calls to nodes that are just starting, because `systemctl` returns before a node
/// listens.
struct StartupRetry {
    let client: ClusterClient
    /// How long to keep trying (`--wait`).
    let seconds: Int64

    init(_ arguments: ParsedArguments, seconds: Int64) throws {
        client = try ClusterClient(keyFile: arguments.keyFile)
        self.seconds = try arguments.integer("--wait", in: 0...86_400) ?? seconds
    }

    /// Waits until the node answers.
    func status(of url: String) throws(CommandError) -> ClusterStatus {
        let call = ClusterClient.Call(method: .get, url: "\(url)/cluster/status")
        var failure: CommandError?
        wait(for: "\(url) to answer") {
            do throws(CommandError) {
                let answer = try client.send(call, with: .key)
                failure = answer.status == 503 ? CommandError("\(url): \(answer.detail)") : nil
            } catch {
                failure = error
            }
            // Stop waiting after an answer, or after an error that waiting can't fix, such as an
            // invalid URL.
            return failure?.isMisuse ?? true
        }
        if let failure { throw failure }
        return try client.status(of: url)
    }

    /// Waits until the node answers and knows a leader. Returns the node's own status if it doesn't
    /// get to know one.
    func clusterStatus(at url: String) throws(CommandError) -> ClusterStatus {
        var status = try status(of: url)
        wait(for: "a leader") {
            status = (try? client.clusterStatus(at: url)) ?? status
            return status.leader != nil || status.isRemoved
        }
        return status
    }

    /// Returns when the condition holds, or when the time is up.
    func wait(for subject: String, until isDone: () -> Bool) {
        let end = SystemClock.monotonicNow() + .seconds(seconds)
        var hasPrintedNotice = false
        while !isDone(), SystemClock.monotonicNow() < end {
            if !hasPrintedNotice {
                writeToStandardError("waiting up to \(seconds) s for \(subject)\n")
            }
            hasPrintedNotice = true
            client.wait(Milliseconds(200))
        }
    }
}
