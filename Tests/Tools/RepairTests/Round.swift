import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

@testable import Organizer

/// A theatre that has sold loses its last entries, and is repaired. It must then be as it was
/// before the loss, except where a line tells a person about the difference.
struct Round {
    /// What the seeds must reach.
    enum Situation: CaseIterable {
        case archivedBeforeBackup, archivedBeforeRepair, archivedInLostPart
        case cancellationLost, noRecords
    }

    static let countPerSeed = 4

    let theatre: Theatre
    private let before: Standing
    /// Empty if the operator has no export.
    private let charges: [Charge]
    /// The lines that were left for a person.
    private(set) var lines: [Comparison.Line] = []
    private(set) var situation: Situation?
    private(set) var isAsBefore = false
    /// Empty if the round has passed.
    private(set) var faults: [String] = []

    /// Plays a sale, and restores it to several of its entries. Now and then, the last round is a
    /// second restore, after an earlier round's theatre has gone on selling.
    static func play(seed: UInt64) throws -> [Round] {
        let theatre = try Theatre(seed: seed, isLastNight: seed % 4 == 3)
        var sale = RandomSale(theatre: theatre, random: PRNG(seed: ~seed))
        try sale.setUp()
        var first = sale.theatre.node.lastIndex
        let isRecorded = sale.chance(75)
        var before = try sale.play(steps: 7...14, isRecorded: isRecorded)
        if !isRecorded, sale.chance(40) {
            // A shop that only reports its payments stores no changes. Its export can't show a
            // till's sales, so the restore loses none.
            first = sale.theatre.node.lastIndex
            before = try sale.playWithoutRecords()
        }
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
            guard last > first else { break }
            // Short losses are more likely, as in real life.
            let lostMax = min(last.distance(from: first), sale.pick([4, 8, 16, .max]))
            let kept = LogIndex(last.rawValue - UInt64(sale.random.next(in: 1...max(1, lostMax))))
            var round = Round(
                theatre: Theatre(copying: sale.theatre), before: before,
                charges: !isRecorded || sale.chance(30) ? before.charges : [])
            let archives = theatre.isLastNight && sale.chance(40)
            try round.theatre.restore(through: kept, retirement: archives ? .archived : nil)
            round.situation = try round.findSituation(wasArchivedAtOnce: archives)
            let link = RepairLink(round.theatre)
            if sale.chance(15) { link.latency = Milliseconds(30) }
            if sale.chance(20) { link.writesLeft = sale.random.next(in: 1...10) }
            try round.judge(try round.repair(over: link))
            rounds.append(round)
        }
        return rounds
    }

    private func findSituation(wasArchivedAtOnce: Bool) throws -> Situation? {
        if try theatre.isArchived(theatre.shows[1], as: theatre.repairKey) {
            return wasArchivedAtOnce ? .archivedBeforeRepair : .archivedBeforeBackup
        }
        if !before.archived.isEmpty { return .archivedInLostPart }
        if theatre.records.isEmpty { return .noRecords }
        let shop = try theatre.decodeRecords()
        for (show, record) in shop.events where record.cancelledAt != nil {
            let event = try theatre.read("/events/\(show)", as: theatre.repairKey)
            if event.eventStatus != .cancelled { return .cancellationLost }
        }
        return nil
    }

    /// Does what the runbook says. The first run may be killed.
    private func repair(over link: RepairLink) throws -> Comparison {
        var closed: Set<String> = []
        while true {
            do {
                var repair = try theatre.beginRepair(charges: charges, over: link)
                let comparison = try repair.run()
                if let (show, status) = comparison.lines.compactMap(\.closing).first,
                    closed.insert(show).inserted
                {
                    try theatre.ask(
                        "PATCH /events/\(show)", #""status":"\#(status)""#, as: theatre.repairKey)
                    continue
                }
                link.writesLeft = .max
                _ = try repair.finish(comparison, keepsPaused: [], unlocks: true)
                return comparison
            } catch {
                guard link.writesLeft <= 0 else { throw error }
                link.writesLeft = .max
            }
        }
    }

    private mutating func judge(_ comparison: Comparison) throws {
        lines = comparison.lines
        let after = try Standing(theatre)
        let differences = before.differences(from: after)
        isAsBefore = differences.isEmpty
        let excuses = Excuses(comparison, before: before, after: after)
        var untold = differences.filter { !excuses.cover($0) }
        if !untold.isEmpty {
            let unknown = try chargesThatReconcileFinds().map(Standing.Subject.net)
            untold.removeAll { unknown.contains($0.subject) }
        }
        faults = untold.map { "no line says: \($0.text)" }
        for line in lines {
            if line.isReady, line.refusal == nil {
                faults.append("a step has had no effect: \(line.advice)")
            }
            switch line.finding {
            case .order(.paidTwice), .charge(.refundedTooMuch),
                .money(.surplusPayout(_, alsoPaidAs: .some)):
                faults.append("nobody has paid twice: \(line.advice)")
            default: break
            }
        }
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

extension Comparison.Line {
    /// The status that this line tells the operator to give to a show.
    fileprivate var closing: (show: String, status: APIEventStatus)? {
        if case .event(.eventClosed(let status, _)) = finding { (id, status) } else { nil }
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
        if theatre.isLastNight, chance(70) { try playAfterTheShow() }
        let standing = try Standing(theatre)
        try theatre.readChanges()
        try theatre.decodeRecords()
        if isRecorded { return standing }
        try stepThatAnExportShows()
        return try Standing(theatre)
    }

    /// The node archives the show unless something is still open. Its orders can then still change.
    private mutating func playAfterTheShow() throws {
        theatre.node.skip(Theatre.timeToCurtain)
        for _ in 0..<random.next(in: 0...4) { try step() }
    }

    fileprivate mutating func playWithoutRecords() throws -> Standing {
        theatre.records = []
        for _ in 0..<random.next(in: 2...6) {
            try stepThatAnExportShows(mayRefundAll: false)
            theatre.node.settle()
        }
        return try Standing(theatre)
    }
}
