import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

@testable import Organizer

/// A theatre that has sold loses its last entries, is repaired, and sells again. The oracle then
/// compares it with the theatre as it was before the loss.
struct Round {
    enum Kind: CaseIterable {
        /// Only purchases, cancellations and refunds, so every order must come back.
        case plain
        case everything
        /// The repair can only keep its promises about what its files show.
        case missingWebhooks
    }

    private static let countPerSeed = 4

    let theatre: Theatre
    private let kind: Kind
    /// The orders before the loss, with their histories.
    private let before: [JSONValue]
    /// The orders whose last change the shop has stored.
    private var shown: Set<String> = []
    private(set) var findings: [Finding] = []
    private(set) var restoredCount = 0
    /// Empty if the round has passed.
    private(set) var faults: [String] = []

    /// Plays a sale, and restores it to several of its entries.
    static func play(seed: UInt64, _ kind: Kind) throws -> [Round] {
        var sale = RandomSale(theatre: try Theatre(seed: seed), random: PRNG(seed: ~seed))
        if kind != .plain { try sale.setUp() }
        let first = sale.theatre.node.lastIndex
        let before = try sale.play(isPlain: kind == .plain)
        let length = sale.theatre.node.lastIndex.distance(from: first)
        return try (0..<(length > 0 ? countPerSeed : 0)).map { _ in
            // Short losses are more likely, as in real life.
            let lost = sale.random.next(in: 1...min(length, sale.pick([4, 8, 16, .max])))
            var round = Round(theatre: Theatre(copying: sale.theatre), kind: kind, before: before)
            round.loseWebhooks(&sale)
            try round.theatre.restore(
                through: LogIndex(sale.theatre.node.lastIndex.rawValue - UInt64(lost)))
            try round.repair(killedAfter: sale.chance(20) ? sale.random.next(in: 1...3) : nil)
            try round.judge()
            return round
        }
    }

    private init(theatre: Theatre, kind: Kind, before: [JSONValue]) {
        (self.theatre, self.kind, self.before) = (theatre, kind, before)
    }

    private mutating func loseWebhooks(_ sale: inout RandomSale) {
        var kept: [JSONValue] = []
        for change in theatre.records {
            let isLost = kind == .missingWebhooks && sale.chance(25)
            if !isLost { kept.insert(change, at: sale.random.next(in: 0...kept.count)) }
            guard let order = change["order"]?.id("order_id") else { continue }
            if isLost { shown.remove(order) } else { shown.insert(order) }
        }
        theatre.records = kept
    }

    private mutating func repair(killedAfter writes: Int?) throws {
        if let writes {
            let link = RepairLink(theatre)
            link.writesLeft = writes
            _ = try? theatre.repair(over: link)
        }
        try theatre.repair()
        theatre.node.settle()
        let index = theatre.node.lastIndex
        let repair = try theatre.repair()
        expect(theatre.node.lastIndex == index, "a second run has changed something")
        (findings, restoredCount) = (repair.findings, repair.restoredCount)
        _ = try repair.finish()
        theatre.node.settle()
    }

    private mutating func expect(_ holds: Bool, _ fault: @autoclosure () -> String) {
        if !holds { faults.append(fault()) }
    }

    // MARK: the oracle

    private mutating func judge() throws {
        expect(theatre.node.isBalanced, "the books don't balance")
        expect(kind != .plain || findings.isEmpty, "a plain sale has lines")
        let after = try theatre.allOrders()
        let owed = Set(try theatre.owed().map { $0.string("refund_id") })
        for old in before where shown.contains(old.string("order_id")) {
            let id = old.string("order_id")
            let new = after.first { $0.string("order_id") == id }
            for refund in old.list("refunds") where isShownAsPaid(refund) {
                expect(!owed.contains(refund.string("refund_id")), "\(refund) is due again")
            }
            guard old["confirmed_at"] != .null, !findings.contains(where: { $0.order?.id == id })
            else { continue }
            if kind != .missingWebhooks { compare(old, new) }
            if let new, new.orderStatus == .confirmed { try admit(old, as: new) }
        }
        try offerPaidSeats(after)
    }

    private func isShownAsPaid(_ refund: JSONValue) -> Bool {
        refund["open"] == nil && refund.list("movements").sum { $0.number("amount") } < 0
            && theatre.records.contains {
                $0.changeType == .refundSucceeded && $0["refund"]?["status"] == .string("succeeded")
                    && $0["refund"]?["refund_id"] == refund["refund_id"]
            }
    }

    private mutating func compare(_ old: JSONValue, _ new: JSONValue?) {
        let fields = [
            "hold_id", "user_id", "status", "seat_ids", "seats", "amount", "refunded",
            "refund_owed", "holder", "reference", "exchange", "payment", "seller", "moved_to",
        ]
        for field in fields where old[field] != new?[field] {
            faults.append(
                "no line says that \(field) of \(old.string("order_id")) was "
                    + "\(old[field] ?? .null), and is \(new?[field] ?? .null)")
        }
    }

    private mutating func admit(_ old: JSONValue, as new: JSONValue) throws {
        for ticket in old.list("tickets") {
            let scan = "POST /events/\(new.string("event_id"))/admissions"
            let results = try (0..<2).map { _ in
                try theatre.attempt(scan, #""code":"\#(ticket.string("code"))""#) != nil
            }
            expect(results == [true, false], "\(ticket): \(results)")
        }
    }

    /// Frees the seats that others have, and expects that no seat of a buyer is then on sale.
    private mutating func offerPaidSeats(_ after: [JSONValue]) throws {
        for old in before where shown.contains(old.string("order_id")) {
            guard old.orderStatus == .confirmed || old.orderStatus == .pending && old.isPayLater
            else { continue }
            let show = old.string("event_id")
            for seat in old.seatIDs {
                let owner = after.first {
                    $0.string("event_id") == show && $0.orderStatus == .confirmed
                        && $0.seatIDs.contains(seat)
                }?.string("order_id")
                if owner == old.string("order_id") { continue }
                if let owner {
                    try theatre.attempt("POST /orders/\(owner)/cancel", #""seat_ids":\#([seat])"#)
                }
                let sale = try theatre.sell([seat], at: show, by: .cash, person("stranger"))
                expect(sale == nil, "\(seat) of \(old.string("order_id")) is sold again")
            }
        }
    }
}

extension Theatre {
    /// With their histories.
    func allOrders() throws -> [JSONValue] {
        try shows.flatMap(orders).map {
            try read("/orders/\($0.string("order_id"))?expand=history")
        }
    }
}

extension RandomSale {
    /// - Returns: the orders at the end.
    fileprivate mutating func play(isPlain: Bool) throws -> [JSONValue] {
        // A change shows some fields as they are when the shop reads it.
        let readingChance: UInt64 = pick([100, 100, 40, 0])
        for _ in 0..<random.next(in: 7...16) {
            try isPlain ? plainStep() : step()
            if chance(60) { theatre.node.settle() }
            if chance(readingChance) { try theatre.readChanges() }
        }
        theatre.node.settle()
        try theatre.readChanges()
        return try theatre.allOrders()
    }
}
