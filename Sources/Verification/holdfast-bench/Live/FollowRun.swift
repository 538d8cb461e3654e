import Primitives
import SystemIO

/// Implements `holdfast-bench follow`. It follows the seats of one event on many connections, and
/// measures when each receives data.
final class FollowRun {
    struct Figures: Sendable {
        let seconds: Int
        let connectionsWanted: Int
        var connections = 0
        /// Connections that a node closed or refused.
        var lost = 0
        var bytes = 0
        /// The times between arrivals on one connection.
        var pauses = LatencyHistogram()
    }

    private let loop: EventLoop
    private let streams: EventStreams
    /// By subscriber: when data last arrived, or when the connection was lost. Nil before the first
    /// data.
    private var lastDataAt: [MonotonicTime?]
    private var figures: Figures
    private var isMeasuring = false

    init(loop: EventLoop, event: String, connections: Int, seconds: Int) {
        figures = Figures(seconds: seconds, connectionsWanted: connections)
        self.loop = loop
        streams = EventStreams(loop: loop, event: event, subscribers: connections)
        lastDataAt = Array(repeating: nil, count: connections)
        streams.handler = { [unowned self] subscriber, bytes in
            recordArrival(subscriber, bytes.count)
        }
        streams.lossHandler = { [unowned self] subscriber in
            figures.lost += 1
            lastDataAt[subscriber] = loop.now
        }
    }

    func run(at nodes: [SocketAddress]) throws(SystemError) -> Figures {
        let progress = Progress()
        var opened = 0
        while opened < lastDataAt.count {
            // Connects in groups, because a server's backlog is limited.
            let group = opened..<min(lastDataAt.count, opened + 500)
            for subscriber in group {
                try streams.open(subscriber, at: nodes[subscriber % nodes.count])
            }
            opened = group.upperBound
            // Wait until each connection of the group has received data, or is lost.
            loop.run(until: loop.now + .seconds(10)) { lastDataAt[group].contains(nil) }
        }
        progress.show("\(grouped(opened)) connections listen")
        isMeasuring = true
        loop.run(until: loop.now + .seconds(Int64(figures.seconds)))
        figures.connections = streams.openCount
        return figures
    }

    private func recordArrival(_ subscriber: Int, _ count: Int) {
        if isMeasuring {
            figures.bytes += count
            if let before = lastDataAt[subscriber] {
                figures.pauses.record(Nanoseconds(from: before, to: loop.now))
            }
        }
        lastDataAt[subscriber] = loop.now
    }
}
