import NodeCore
import Primitives
import Raft

/// The trace of a simulated run. It keeps a hash of every step, which shows whether two runs are
/// the same. On request, it also prints a line for each of Raft's transitions.
package struct NodeTrace {
    /// The format of the lines.
    package enum Form: Hashable, Sendable {
        case none
        /// For people: fixed columns.
        case column
        /// For programs: one JSON object per line.
        case json
    }

    /// The number of inputs to all nodes so far.
    package private(set) var steps: UInt64 = 0
    private var fingerprint = StableHash()
    private var form = Form.none
    private var print: (String) -> Void = { _ in }

    package init() {}

    /// Sends lines to `print` from now on.
    package mutating func startWriting(_ form: Form, to print: @escaping (String) -> Void) {
        self.form = form
        self.print = print
    }

    /// Equal for equal runs.
    package var hash: UInt64 { fingerprint.value }

    /// Records one input to a node. Call it after the core has handled the input, but before its
    /// effects are carried out, while the process's summary is still the previous one.
    mutating func recordStep(
        _ input: Input, _ effects: Effects, _ node: NodeID, _ process: NodeProcess,
        at time: UInt64
    ) {
        steps += 1
        let after = process.present
        fingerprint.combine(time)
        fingerprint.combine(UInt64(node.rawValue) << 8 | UInt64(input.number))
        fingerprint.combine(
            UInt64(effects.messages.count) << 40 | UInt64(effects.writes.count) << 20
                | UInt64(effects.replies.count))
        fingerprint.combine(after.term.rawValue << 40 ^ after.last.index.rawValue)
        fingerprint.combine(after.applied.rawValue)
        guard form != .none else { return }
        let events = NodeTraceEvent.events(input, effects, process.summary, after)
        for event in events { writeTraceLine(event, node, after, process.voterSets, at: time) }
    }

    mutating func recordStart(_ node: NodeID, _ process: NodeProcess, at time: UInt64) {
        fingerprint.combine(time)
        fingerprint.combine(process.summary.last.index.rawValue)
        guard form != .none else { return }
        writeTraceLine(.start, node, process.summary, process.voterSets, at: time)
    }

    mutating func recordEnd(
        _ node: NodeID, _ process: NodeProcess, because reason: @autoclosure () -> String,
        at time: UInt64
    ) {
        fingerprint.combine(~time)
        guard form != .none else { return }
        writeTraceLine(.end(because: reason()), node, process.summary, process.voterSets, at: time)
    }

    /// Records the description of a fault.
    package mutating func recordFault(_ description: String, at time: UInt64) {
        fingerprint.combine(time)
        fingerprint.combine(description)
        switch form {
        case .none: break
        case .column: print(NodeTraceLine.column(time: time) + "     ! " + description)
        case .json: print(NodeTraceLine.json(fault: description, at: time))
        }
    }

    private func writeTraceLine(
        _ event: NodeTraceEvent, _ node: NodeID, _ summary: NodeSummary, _ voterSets: VoterSets,
        at time: UInt64
    ) {
        let line = NodeTraceLine(
            time: time, node: node, summary: summary, voterSets: voterSets, event: event)
        switch form {
        case .none: break
        case .column: print(line.column)
        case .json: print(line.json)
        }
    }
}

/// A transition of one node's Raft.
enum NodeTraceEvent {
    case start
    case end(because: String)
    case receive(Message, from: NodeID)
    /// Writes up to here are on this node's disk.
    case durable(WriteID)
    /// The node entered a term, or voted in it.
    case term
    case role
    case truncate(from: LogIndex)
    case append([LogPosition])
    case commit(from: LogIndex)
    case send(Message, to: NodeID)

    /// The transitions that one input caused, in causal order.
    static func events(
        _ input: Input, _ effects: Effects, _ before: NodeSummary, _ after: NodeSummary
    ) -> [NodeTraceEvent] {
        var events: [NodeTraceEvent] = []
        switch input {
        case .message(let message, let peer, _): events.append(.receive(message, from: peer.node))
        case .durable(let report): events.append(.durable(report.upTo))
        case .linkOpened: break
        case .gossip, .connected, .disconnected, .request, .fetched, .provider, .writeBehindBacklog,
            .freeSpace, .impaired, .flushed, .checkpointed, .logCompacted, .snapshotArrived,
            .iteration,
            .memory, .coldOrdersWritten, .coldOrdersLoaded, .coldOrdersDamaged:
            break
        }
        if before.term != after.term || before.vote != after.vote { events.append(.term) }
        if before.role != after.role { events.append(.role) }
        for write in effects.writes {
            if let index = write.truncateFrom { events.append(.truncate(from: index)) }
            if !write.entries.isEmpty { events.append(.append(write.entries.map(\.position))) }
        }
        if before.commit != after.commit { events.append(.commit(from: before.commit)) }
        for outbound in effects.messages { events.append(.send(outbound.message, to: outbound.to)) }
        return events
    }
}

extension Input {
    /// Stands for the kind of input in the trace's hash. Changing a number changes every hash.
    fileprivate var number: UInt8 {
        switch self {
        case .message: 1
        case .gossip: 2
        case .request: 3
        case .durable: 4
        case .fetched: 5
        case .provider: 6
        case .writeBehindBacklog: 7
        case .flushed: 8
        case .iteration: 9
        case .connected, .linkOpened: 10
        case .checkpointed: 11
        case .logCompacted: 12
        case .snapshotArrived: 13
        case .freeSpace: 14
        case .memory: 18
        case .coldOrdersWritten, .coldOrdersLoaded, .coldOrdersDamaged: 19
        case .impaired: 15
        case .disconnected: 16
        }
    }
}
