// The commands that ticket scanners send at an event's door, and their answers.

package import Primitives

package enum DoorCommand: Hashable, Sendable {
    case admit(AdmitGuests)
    case letOut(LetOut)

    var traits: FeatureCommandTraits {
        // Urgent, because guests must get in even while another event's sale overloads the cluster.
        switch self {
        case .admit(let command):
            FeatureCommandTraits(event: command.event, name: "admit_guests", isUrgent: true)
        case .letOut(let command):
            FeatureCommandTraits(event: command.event, name: "let_out", isUrgent: true)
        }
    }

    func visit(_ visitor: inout some CommandVisitor, _ shard: ShardID) {
        switch self {
        case .admit(let command): visitor.visit(command, shard)
        case .letOut(let command): visitor.visit(command, shard)
        }
    }
}

/// A scanner has read a code.
package struct Scan: Hashable, Sendable {
    /// As it was read or typed.
    package var code: String
    package var gate: String?
    /// Chosen by the scanner, so that it can repeat its request.
    package var id: String?
    /// Set if the scanner was offline, and has already admitted the guest by itself.
    package var admittedAt: WallTime?

    package init(code: String, gate: String? = nil, id: String? = nil, at time: WallTime? = nil) {
        self.code = code
        self.gate = gate
        self.id = id
        admittedAt = time
    }
}

extension Scan: FieldValue {
    package static var blank: Scan { Scan(code: "") }

    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("", &code)
        try visitor.field("gate", &gate)
        try visitor.field("scan_id", &id)
        try visitor.field("admitted_at", &admittedAt)
    }
}

/// Checks scanned tickets, and records a check-in for each one that is valid and not in use.
package struct AdmitGuests: Hashable, Sendable {
    /// The most scans in one command, so that it fits into a log entry.
    package static let scansMax = 500

    package var event: EventID
    package var scans: [Scan]
    /// Whether the request had a list of scans, even a list of one. The answer is then a list too.
    package var isBatch: Bool

    package init(event: EventID, scans: [Scan], isBatch: Bool = false) {
        self.event = event
        self.scans = scans
        self.isBatch = isBatch
    }
}

/// A guest goes out, and may come back with the same ticket.
package struct LetOut: Hashable, Sendable {
    package var event: EventID
    package var code: String

    package init(event: EventID, code: String) {
        self.event = event
        self.code = code
    }
}

/// The answer to one code.
package enum ScanVerdict: Hashable, Sendable {
    case admitted(seat: String, CheckIn, ticketType: String?, holder: Annotations)
    /// Another scan has admitted the ticket.
    case alreadyAdmitted(seat: String, CheckIn)
    /// The ticket was refunded or exchanged, or its event is cancelled.
    case cancelled(seat: String)
    case unknown
}

package enum DoorOutcome: Sendable {
    case verdict(ScanVerdict)
    case verdicts([(code: String, verdict: ScanVerdict)])
}
