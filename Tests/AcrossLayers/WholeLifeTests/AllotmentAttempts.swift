import Inventory
import Primitives
import Testing

extension Attempt {
    private static func allotment(
        _ name: String, _ change: @escaping @Sendable (inout SetAllotment) -> Void
    ) -> Attempt {
        Attempt(name) { show, _ in
            var command = SetAllotment(event: show.event, name: Show.allotment)
            change(&command)
            return [.setAllotment(command)]
        }
    }

    static let allotments = [
        allotment("code") { $0.code = .some("OTHER") },
        allotment("spelling") { $0.code = .some("CAF\u{C9}") },
        allotment("times") { $0.closesAt = .some(Sale.start + .seconds(7_200)) },
        allotment("name") { $0.name = "new" },
        allotment("then public") { ($0.closesAt, $0.afterClosing) = (WallTime(1), .public) },
    ]
}

extension Sale {
    mutating func allot(_ seats: [SeatIndex], of show: Show) {
        apply(
            .setBlocked(
                SetBlocked(
                    event: show.event, seats: seats, target: .blocked,
                    allotment: Show.allotment)))
        var terms = SetAllotment(event: show.event, name: Show.allotment)
        terms.code = .some(Show.code)
        terms.opensAt = .some(.zero)
        apply(.setAllotment(terms))
    }
}

extension Inventory {
    /// Whether the code is stored byte for byte.
    func hasCode(of sent: SetAllotment) -> Bool {
        guard case .some(.some(let code)) = sent.code else { return true }
        let stored = allotments(of: sent.event)?.first { $0.name == sent.name }?.code
        return stored.map { Array($0.utf8) == Array(code.utf8) } ?? false
    }
}
