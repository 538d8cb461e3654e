import Foundation
import Inventory
import Primitives
import SaleChecks
import Testing

/// The same commands in random order, with restarts in between.
@Suite struct RandomLifeTests {
    /// Set `HOLDFAST_LIVES` to run more seeds than an ordinary test run has time for.
    private static let count =
        ProcessInfo.processInfo.environment["HOLDFAST_LIVES"].flatMap(UInt64.init) ?? 6

    /// These exchange seats that were priced by section, after a change to a single price.
    private static let regressions: [UInt64] = [48, 77]

    @Test(arguments: Array(1...count) + regressions.filter { $0 > count })
    func randomLifeLeavesNoRowsBehind(seed: UInt64) throws {
        var life = try RandomLife(seed: seed)
        for _ in 0..<20 { try life.goOn(steps: 12) }
        try life.finish()
        for violation in life.violations where !violation.isKnown {
            Issue.record("seed \(seed): \(violation)")
        }
    }
}

private struct RandomLife {
    private(set) var violations: [Violation] = []
    private var random: PRNG
    private var sale: Sale
    private var shows: [Show]
    private let files: Files
    private var texts: Set<String> = []
    private var sampling = PRNG(seed: 1)
    private static let attempts = CommandName.allCases.flatMap { command in
        command.attempts.map { (command: command, attempt: $0) }
    }

    init(seed: UInt64) throws {
        random = PRNG(seed: seed)
        let level: FeatureLevel = seed.isMultiple(of: 3) ? .oldestWritten : .current
        let repertoire = Repertoire(level: level, phases: [.onSale, .coming])
        sale = repertoire.sale
        shows = repertoire.shows
        files = try Files()
    }

    mutating func goOn(steps: Int) throws {
        for _ in 0..<steps / 2 { step() }
        try compareReads()
        for _ in 0..<steps / 2 { step() }
        try compareReads()
        try restart()
    }

    /// The first call after a restart builds the indexes, and the second sees whether they have
    /// followed the changes. All texts that have come or gone are searched for, and a few others.
    private mutating func compareReads() throws {
        var reads = BackOfficeReads(
            sale.inventory, like: sale.inventory, events: shows.map(\.event))
        let present = reads.texts
        let others = present.sorted().filter { _ in sampling.next(below: 100) == 0 }
        try reads.expectSearches(for: present.symmetricDifference(texts).sorted() + others)
        try reads.expectTotalsAndFilters()
        reads.expectHistories(at: shows[sampling.next(in: 0...shows.count - 1)].event)
        (sale.inventory, texts) = (reads.node, present)
    }

    private mutating func step() {
        let (command, attempt) = Self.attempts[random.next(in: 0...Self.attempts.count - 1)]
        let index = random.next(in: 0...shows.count - 1)
        sale.look(at: &shows[index])
        let name = attempt.name.isEmpty ? command.rawValue : "\(command.rawValue) \(attempt.name)"
        let text = "\(name), \(stage(of: shows[index]))"
        for command in attempt.commands(shows[index], &sale)
        where command.featureLevel <= sale.level && random.next(below: 3) == 0 {
            sale.apply(command)
            if random.next(below: 4) == 0 { sale.apply(command) }
        }
        violations += sale.violations.map { Violation($0.rule, "\(text): \($0.what)") }
        sale.violations = []
        sale.pass(Milliseconds(Int64(random.next(below: 20_000))))
    }

    private func stage(of show: Show) -> Phase {
        switch sale.inventory.stage(of: show.event) {
        case .live?: .onSale
        case .archiving?: .archiving
        case .archived?: .archived
        case nil: .purged
        }
    }

    /// The next process sees only what was written to the files.
    private mutating func restart() throws {
        try files.write(sale.deltas)
        sale.deltas = []
        let started = try files.started()
        if started.digest != sale.inventory.digest {
            violations.append(Violation(.equalDigests, "after a restart"))
        }
        sale.inventory = started
    }

    mutating func finish() throws {
        sale.finish(shows.map(\.event))
        violations += sale.violations
        try restart()
        let rows = try files.rowCount()
        if rows > 0 { violations.append(Violation(.conservation, "\(rows) rows are left")) }
    }
}
