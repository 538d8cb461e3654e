import HTTPProtocol
import SystemIO

/// The command line and the report of `holdfast-bench follow`. `FollowRun` does the work.
struct FollowCommand: BenchCommand {
    var event: String?
    var nodes = [ClusterNodes.local[0]]
    var connections = 1_000
    var seconds = 10

    let help = """
        holdfast-bench follow: follow the seats of an event on many connections

        USAGE: holdfast-bench follow --event ID [OPTIONS]

        Measures how long each connection receives nothing while another program buys. Exits with
        0 if no connection was lost.

        OPTIONS
          --event ID        the event, such as evt_000scan71qmqmrea0aadp2x3bkfn4
          --nodes LIST      host:port of the nodes to connect to, separated by commas;
                            default 127.0.0.1:8101
          --connections N   number of connections, 1…60000; default 1000
          --seconds N       time to measure once all are connected, 1…600; default 10
          --json            print the report as one line of JSON, and text to standard error

        """

    mutating func readOption(_ arguments: inout Arguments) throws(BenchError) {
        switch arguments.option {
        case "--nodes": nodes = try arguments.addresses()
        case "--event": event = try arguments.value()
        case "--connections": connections = try arguments.integer(in: 1...60_000)
        case "--seconds": seconds = try arguments.integer(in: 1...600)
        default: throw arguments.notAnOption
        }
    }

    func run(on loop: EventLoop, at nodes: ClusterNodes, show: ShowReport) throws(BenchError) {
        guard let event else { throw .usage("--event is required") }
        let run = FollowRun(loop: loop, event: event, connections: connections, seconds: seconds)
        do { show(try run.run(at: nodes.addresses)) } catch { throw BenchError(error) }
    }
}

extension FollowRun.Figures: Report {
    var isClean: Bool { lost == 0 && connections == connectionsWanted }

    var text: String {
        """
        followers        \(grouped(connections)), \(grouped(lost)) lost
        pieces           \(grouped(Int(pauses.count) / seconds)) a second, \
        \(grouped(bytes / seconds / 1_024)) KiB a second
        silence (ms)     \(pauses.text)

        """
    }

    func writeFields(to report: inout JSONObjectWriter) {
        report.field("followers", connections)
        report.field("lost", lost)
        report.field("pieces_per_second", Int(pauses.count) / seconds)
        report.field("bytes_per_second", bytes / seconds)
        report.object("silence_us") { pauses.writeLatencies(to: &$0) }
    }
}
