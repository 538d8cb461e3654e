package import Primitives

/// What becomes of an allotment's free seats when it closes, unless they stay in it.
package enum AllotmentEnd: UInt8, Sendable, FieldValue {
    /// They go on general sale.
    case `public` = 1

    package static var blank: Self { .public }
}

/// Sets who may hold an allotment's seats, and when. Fields that are nil stay as they are. For
/// optional values, an inner nil removes the value.
package struct SetAllotment: Hashable, Sendable {
    package var event: EventID
    package var name: String
    package var code: String??
    package var opensAt: WallTime??
    package var closesAt: WallTime??
    package var then: AllotmentEnd??
    package init(event: EventID, name: String) {
        self.event = event
        self.name = name
    }

    /// A client that sends back the whole allotment removes `then`, which older members can't read.
    package func withoutIdleRemoval(at level: FeatureLevel) -> SetAllotment {
        var change = self
        change.omit(\.then, if: nil, at: level)
        return change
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
