import HTTPProtocol
import Primitives
import SystemIO

/// `holdfast-bench follow`.
enum FollowCommand {
    static let help = """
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

    static func run(_ arguments: ArraySlice<String>) throws(BenchError) -> Bool {
        var arguments = Arguments(arguments)
        var event: String?
        var nodes = [ClusterNodes.local[0]]
        var (connections, seconds) = (1_000, 10)
        var form = ReportForm.text
        while let option = try arguments.next() {
            switch option {
            case "--event": event = try arguments.value()
            case "--nodes": nodes = try arguments.addresses()
            case "--connections": connections = try arguments.integer(in: 1...60_000)
            case "--seconds": seconds = try arguments.integer(in: 1...600)
            case "--json": form = .json
            default: throw .usage("unknown option '\(option)'")
            }
        }
        guard let event else { throw .usage("--event is required") }
        let progress = Progress()
        let loop = try BenchProgram.loop()
        let figures: FollowRun.Figures
        do throws(SystemError) {
            figures = try FollowRun(loop: loop, event: event, connections: connections).run(
                at: nodes, for: .seconds(Int64(seconds))
            ) { progress.show("\(grouped(connections)) connections listen") }
        } catch {
            throw BenchError(error)
        }
        BenchProgram.print(
            form, text: figures.text(seconds: seconds), json: figures.json(seconds: seconds))
        return figures.lost == 0 && figures.connections == connections
    }
}

extension FollowRun.Figures {
    fileprivate func text(seconds: Int) -> String {
        """
        followers        \(grouped(connections)), \(grouped(lost)) lost
        pieces           \(grouped(Int(pauses.count) / seconds)) a second, \
        \(grouped(bytes / seconds / 1_024)) KiB a second
        silence (ms)     \(LatencySummary(pauses).text)

        """
    }

    fileprivate func json(seconds: Int) -> String {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { report in
            report.field("followers", connections)
            report.field("lost", lost)
            report.field("pieces_per_second", Int(pauses.count) / seconds)
            report.field("bytes_per_second", self.bytes / seconds)
            report.object("silence_us") { LatencySummary(pauses).writeLatencies(to: &$0) }
        }
        return String(decoding: bytes, as: UTF8.self) + "\n"
    }
}
