/// A prospective buyer.
struct Visitor: Hashable, Sendable {
    var user: String
    /// For an event with a waiting room.
    var ticket: String?
}

/// Supplies a sale's visitors, one at a time.
protocol SaleDoor: AnyObject {
    /// Everybody who may have orders.
    var users: [String] { get }

    /// Returns nil if nobody may buy now.
    func next() -> Visitor?

    /// The visitor leaves with their order. Nil means that they got nothing, and want to try again.
    func leave(_ visitor: Visitor, with order: OrderReceipt?)
}

/// No waiting room. A few people share all sessions, so that a person has several orders.
final class OpenDoor: SaleDoor {
    let users: [String]
    private var visits = 0

    init(_ options: SaleOptions, run: String) {
        users = (0..<max(options.stadium.seatCount / 20, 10)).map { "fan-\(run)-\($0)" }
    }

    func next() -> Visitor? {
        visits += 1
        return Visitor(user: users[visits % users.count])
    }

    func leave(_ visitor: Visitor, with order: OrderReceipt?) {}
}
