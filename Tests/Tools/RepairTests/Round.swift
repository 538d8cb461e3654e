import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

@testable import Organizer

/// A theatre that has sold loses its last entries, and is repaired. It must then be as it was
/// before the loss, except where a line tells a person about the difference.
struct Round {
    typealias Bug = @Sendable (inout Comparison) -> Void

    static let countPerSeed = 4

    let theatre: Theatre
    private let before: Standing
    /// Empty if the operator has no export.
    private let charges: [Charge]
    /// The lines that were left for a person.
    private(set) var lines: [Comparison.Line] = []
    private(set) var isAsBefore = false
    /// Empty if the round has passed.
    private(set) var faults: [String] = []

    /// Plays a sale, and restores it to several of its entries. Now and then, the last round is a
    /// second restore, after an earlier round's theatre has gone on selling.
    static func play(seed: UInt64, bug: Bug? = nil) throws -> [Round] {
        var sale = RandomSale(theatre: try Theatre(seed: seed), random: PRNG(seed: ~seed))
        try sale.setUp()
        var first = sale.theatre.node.lastIndex
        let isRecorded = sale.chance(80)
        var before = try sale.play(steps: 7...14, isRecorded: isRecorded)
        var rounds: [Round] = []
        for number in 1...countPerSeed {
            if number == countPerSeed, isRecorded, sale.chance(50),
                let repaired = rounds.last(where: { $0.isAsBefore && $0.lines.isEmpty })
            {
                sale.theatre = repaired.theatre
                first = repaired.theatre.node.firstIndex
                before = try sale.play(steps: 2...5, isRecorded: true)
            }
            let last = sale.theatre.node.lastIndex
            // Short losses are more likely, as in real life.
            let lostMax = min(last.distance(from: first), sale.pick([4, 8, 16, .max]))
            let kept = LogIndex(last.rawValue - UInt64(sale.random.next(in: 1...max(1, lostMax))))
            var round = Round(
                theatre: Theatre(copying: sale.theatre), before: before,
                charges: !isRecorded || sale.chance(30) ? before.charges : [])
            try round.theatre.restore(through: kept)
            let link = RepairLink(round.theatre)
            if sale.chance(15) { link.latency = Milliseconds(30) }
            if sale.chance(20) { link.writesLeft = sale.random.next(in: 1...10) }
            try round.repair(over: link, bug)
            try round.judge()
            rounds.append(round)
        }
        return rounds
    }

    /// Does what the runbook says. The first run may be killed.
    private mutating func repair(over link: RepairLink, _ bug: Bug?) throws {
        var closed: Set<String> = []
        while true {
            do {
                var repair = try theatre.beginRepair(charges: charges, over: link)
                if let bug {
                    repair.compare = {
                        var comparison = Comparison($0, $1)
                        bug(&comparison)
                        return comparison
                    }
                }
                let comparison = try repair.run()
                lines = comparison.lines
                if let show = lines.first(where: { $0.note.hasPrefix("this event was") }),
                    closed.insert(show.id).inserted
                {
                    let status = show.note.hasSuffix("cancel \(show.id)") ? "cancelled" : "ended"
                    try theatre.ask(
                        "PATCH /events/\(show.id)", #""status":"\#(status)""#,
                        as: theatre.repairKey)
                    continue
                }
                link.writesLeft = .max
                _ = try repair.finish(comparison, keepsPaused: [])
                return
            } catch {
                guard link.writesLeft <= 0 else { throw error }
                link.writesLeft = .max
            }
        }
    }

    private mutating func judge() throws {
        let told = lines.flatMap(subjects)
        let differences = before.differences(from: try Standing(theatre))
        isAsBefore = differences.isEmpty
        var untold = differences.filter { !told.contains($0.fact.subject) }
        if !untold.isEmpty {
            let unknown = try chargesThatReconcileFinds()
            untold.removeAll { unknown.contains($0.fact.charge ?? "") }
        }
        faults = untold.map { "no line says: \($0.text)" }
        for line in lines {
            if line.isReady, !line.note.contains("can't be done now") {
                faults.append("a step has had no effect: \(line.advice)")
            } else if line.advice.contains("paid twice") {
                faults.append("nobody has paid twice: \(line.advice)")
            }
        }
    }

    /// The subjects of the facts that may differ because of this line.
    private func subjects(of line: Comparison.Line) -> [String] {
        guard let order = line.order else { return [line.charge.flatMap(before.payer) ?? line.id] }
        let seats = "the seats of \(order.event)"
        // The seats of an order that is left for a person stay set aside.
        if case .honour = line.step { return [customer(of: order.user), seats] }
        // An open checkout isn't among the facts, but its seats can't be blocked again.
        if order.awaitsSeller, !order.isPayLater { return [seats] }
        return [customer(of: order.user), "the charge \(order.payment?.reference ?? "")"]
    }

    /// The charges of the cluster's provider that `holdfast reconcile` lists as unknown. The repair
    /// doesn't book such a charge again if its order has no seats left.
    private func chargesThatReconcileFinds() throws -> Set<String> {
        var totals = LedgerTotals()
        for row in try theatre.read("/ledger").list("data") { try totals.add(entry: row) }
        let differences = try Reconciliation.differences(
            between: before.charges.filter { !$0.isOwn }, and: totals.payments,
            expecting: Reconciliation.Expectation())
        return Set(differences.filter { $0.kind == .unknown }.map(\.reference))
    }
}

extension RandomSale {
    /// - Parameter isRecorded: if false, the shop never hears of the last step.
    fileprivate mutating func play(steps: ClosedRange<Int>, isRecorded: Bool) throws -> Standing {
        // A change shows some fields as they are when the shop reads it.
        let readingChance: UInt64 = pick([100, 100, 40, 0])
        for _ in 0..<random.next(in: steps) {
            try step()
            if chance(60) { theatre.node.settle() }
            if chance(readingChance) { try theatre.readChanges() }
        }
        let standing = try Standing(theatre)
        try theatre.readChanges()
        try theatre.decodeRecords()
        if isRecorded { return standing }
        try stepThatAnExportShows()
        return try Standing(theatre)
    }
}
