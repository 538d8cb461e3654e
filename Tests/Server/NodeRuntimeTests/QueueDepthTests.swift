import NodeDirectory
import Primitives
import SystemIO
import Telemetry
import TestSupport
import Testing

@testable import NodeRuntime

/// The node's other threads are not started, so work queued for them stays in the queue.
@Suite struct QueueDepthTests {
    @Test func logDepthCountsUnstartedWork() throws {
        let scratch = try TemporaryDirectory()
        let folder = scratch.file("node")
        let configuration = try sampleConfiguration(
            of: 1, among: 1, ["data_dir": "\"\(folder)\""])
        let directory = DataDirectory(of: configuration)
        try directory.initialise(as: .bootstrapNode)
        let logger = Logger(level: .error, node: nil, now: { .zero }, sink: { _ in })
        let recovered = try directory.recover(try directory.identity(), logger)
        let metrics = NodeMetrics(shards: [], program: .running)
        let mailboxes = try NodeMailboxes(requestsMax: 1, loopCount: 0)
        let node = try NodeAssembly(configuration, mailboxes, logger, metrics)
            .node(from: recovered).node
        #expect(metrics.queueDepth[.logWriter].value == 0)
        // A single node's first write is its vote for itself, at the latest after an election
        // timeout; nothing else is written before that is durable.
        for _ in 0..<500 where metrics.queueDepth[.logWriter].value == 0 { node.iterate() }
        #expect(metrics.queueDepth[.logWriter].value == 1)
        node.end(.stopped)
    }
}
