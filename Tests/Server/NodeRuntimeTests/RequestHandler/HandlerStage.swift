import NodeDirectory
import HTTPConnections
import NodeCore
import Primitives
import SystemIO
import Telemetry
import TestSupport
import Testing
import Wire

@testable import NodeRuntime

/// Which threads serve clients. Clients see no difference.
enum HTTPThreads: CaseIterable {
    case onTheNodesThread
    case onTwoLoops

    fileprivate var loopCount: Int {
        switch self {
        case .onTheNodesThread: 0
        case .onTwoLoops: 2
        }
    }
}

/// Real request handlers, and a fake node on the test's own thread. The node only records requests,
/// and the test supplies the answers.
final class HandlerStage {
    /// Building these takes longer than most tests, so stages without settings share them.
    private static let documents = Result {
        FixedDocuments(try sampleConfiguration(["open_sales": "true"]))
    }

    let node = ScriptedNode()
    let address: SocketAddress
    let metrics: NodeMetrics
    private let loop: EventLoop
    private let mailboxes: NodeMailboxes
    /// As in `Node`: the one on this thread first, then those of the loops.
    private(set) var handlers: [any HandlerInterface] = []
    private let handler: RequestHandler
    private var forwards = ForwardRouter([])
    private var loopThreads: [Thread] = []
    private var messages: [NodeMessage] = []
    private var arrivals: [NodeRequest] = []

    /// - Parameter settings: keys of the sample configuration that differ, with values as JSON.
    init(
        _ threads: HTTPThreads, _ settings: [String: String] = [:], clock: LoopClock = .system,
        logger: Logger? = nil
    ) throws {
        var keys = settings
        keys["open_sales"] = "true"
        keys["http_loops"] = "\(threads.loopCount)"
        let configuration = try sampleConfiguration(keys)
        mailboxes = try NodeMailboxes(
            requestsMax: configuration.core.queueDepthMax, loopCount: threads.loopCount)
        loop = try EventLoop(wakeup: mailboxes.wakeup, clock: clock)
        metrics = NodeMetrics(shards: [], program: .running)
        let listener = try ListeningSocket(at: .ipv4(0x7F00_0001, port: 0))
        address = listener.address
        let fixed = settings.isEmpty ? try Self.documents.get() : FixedDocuments(configuration)
        let shared = SharedResources(
            configuration, fixed: fixed, metrics: metrics, mailboxes: mailboxes, logger: logger)
        handler = RequestHandler(
            number: 0, loop: loop, configuration: configuration, shared: shared, node: node)
        handler.serve(node)
        handlers = [handler]
        switch threads {
        case .onTheNodesThread:
            handler.serve(
                try HTTPServer(
                    loop: loop, listener: listener, limits: configuration.server,
                    service: handler))
        case .onTwoLoops:
            let links = mailboxes.loops.map { HandlerLink($0.inbox) }
            handlers += links as [any HandlerInterface]
            forwards = ForwardRouter(links)
            let loops = try HTTPLoop.all(
                of: configuration, mailboxes, listener: listener, shared: shared)
            for (index, loop) in loops.enumerated() {
                loopThreads.append(try HTTPLoop.start(index + 1, loop))
            }
        }
    }

    deinit { end() }

    var memory: MemoryBudget { mailboxes.memory }

    /// Shuts down as a node does: the loops still finish the work that they were sent.
    func end() {
        mailboxes.close()
        for thread in loopThreads { thread.join() }
        loopThreads = []
    }

    /// Runs one iteration of the node, which receives what its clients and loops have sent.
    func iterate() {
        loop.iterate(waitingAtMost: Milliseconds(1))
        mailboxes.node.drain(into: &messages)
        mailboxes.requests.drain(into: &arrivals)
        for case .answer(let response, let peer) in messages { node.answer(response, to: peer) }
        for case .handlerDrained in messages { node.handlerDrained() }
        for arrival in arrivals {
            switch arrival {
            case .submit(let request): node.submit(request)
            case .forward(let request, let leader): node.forward(request, to: leader)
            case .backUp(let order): node.backUp(order)
            }
        }
        for handler in handlers { handler.flush() }
    }

    /// Runs the node until `isDone`. Records an issue if that takes more than a minute.
    func iterate(sourceLocation: SourceLocation = #_sourceLocation, until isDone: () -> Bool) {
        #expect(throws: Never.self, sourceLocation: sourceLocation) {
            try TestSupport.iterate(iterate, until: isDone)
        }
    }

    /// Answers the request at this index, counted from the first that the node received.
    func answer(_ number: Int, _ answer: Answer) {
        let id = node.submitted[number].id
        handlers[id.handler].receiveReply(Reply(id: id, answer: answer, freshAsOf: loop.now))
    }

    /// Delivers a client's request that a peer has forwarded to the node.
    func receive(_ forward: ForwardRequest, from peer: NodeID) {
        let link: (any HandlerInterface)? = forwards.link(for: forward)
        (link ?? handler).receiveForward(forward, from: peer, at: loop.now)
    }
}

/// Records what request handlers ask of their node.
final class ScriptedNode: NodeInterface, ForwardingPeers {
    private(set) var submitted: [ClientRequest] = []
    private(set) var forwarded: [(request: ForwardRequest, leader: NodeID)] = []
    private(set) var answered: [(response: ForwardResponse, peer: NodeID)] = []
    private(set) var backups: [BackupRequest] = []
    private(set) var drained = 0

    func submit(_ request: ClientRequest) { submitted.append(request) }
    func forward(_ request: ForwardRequest, to leader: NodeID) {
        forwarded.append((request, leader))
    }
    func backUp(_ order: BackupRequest) { backups.append(order) }
    func handlerDrained() { drained += 1 }
    func answer(_ response: ForwardResponse, to peer: NodeID) { answered.append((response, peer)) }
}
