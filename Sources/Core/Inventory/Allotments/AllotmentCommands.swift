package import Primitives

/// Sets who may hold an allotment's seats, and when. Fields that are nil stay as they are. For
/// optional values, an inner nil removes the value.
package struct SetAllotment: Hashable, Sendable {
    package var event: EventID
    package var name: String
    package var code: String??
    package var opensAt: WallTime??
    package var closesAt: WallTime??
    package init(event: EventID, name: String) {
        self.event = event
        self.name = name
    }
}

extension SetAllotment: CommandRecord {
    package var kind: CommandKind { .setAllotment }
    package static var blank: Self { SetAllotment(event: .blank, name: "") }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Fault) {
        try visitor.field("event_id", &event)
        try visitor.field("allotment", &name)
        try visitor.field("", &code)
        try visitor.field("opens_at", &opensAt)
        try visitor.field("closes_at", &closesAt)
    }
}

extension SetAllotment {
    var traits: FeatureCommandTraits { .init(event: event, name: "set_allotment") }
}

extension ShardCommand {
    package static func setAllotment(_ command: SetAllotment) -> Self {
        .feature(.allotments(command))
    }
}

extension Outcome {
    package static func allotment(_ allotment: AllotmentView) -> Self {
        .feature(.allotments(allotment))
    }
}
