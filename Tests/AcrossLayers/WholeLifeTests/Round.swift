import Inventory
import Primitives
import SaleChecks
import SeatStore

/// One attempt at every event of a repertoire, and the violations that it causes. Every round
/// starts from a copy of the same state.
struct Round {
    private let command: CommandName
    private let attempt: Attempt
    private let shows: [Show]
    private var sale: Sale
    /// The sale's inventory, restarted before the attempt.
    private var restarted: Inventory
    /// Past orders are only in these files until a command needs them.
    private let coldOrders: ColdOrderStore
    private(set) var violations: [Violation] = []
    private(set) var hasEffect = false

    init(_ command: CommandName, _ attempt: Attempt, _ stage: Stage) {
        self.command = command
        self.attempt = attempt
        shows = stage.repertoire.shows
        sale = stage.repertoire.sale
        restarted = stage.restarted
        coldOrders = ColdOrderStore(directory: stage.coldFiles.path)
        for show in shows {
            let written = sale.deltas.count
            carryOut(at: show)
            if sale.deltas.count > written { repeatRequests(at: show) }
        }
        if restarted.digest != sale.inventory.digest {
            add(.equalDigests, "after a restart it came out otherwise")
        }
        if command.isStep { checkFeed(since: stage.repertoire.sale.inventory) }
        if !sale.deltas.isEmpty { checkFiles(stage) }
    }

    /// Names the place, as in "giveOrder, archived plain: …".
    private mutating func add(_ rule: Violation.Rule, _ what: String, at show: Show? = nil) {
        let context = show.map { ", \($0.phase.rawValue) \($0.setting.rawValue)" } ?? ""
        violations.append(Violation(rule, "\(name)\(context): \(what)"))
    }

    private var name: String {
        attempt.name.isEmpty ? command.rawValue : "\(command.rawValue) \(attempt.name)"
    }

    // MARK: commands

    private mutating func carryOut(at show: Show) {
        for command in attempt.commands(show, &sale) {
            // A pick ends lapsed holds, whatever its outcome.
            let predicted =
                command.isChoice
                ? nil : sale.inventory.dryRun(command, at: sale.now, by: sale.level)
            let written = sale.deltas.count
            let outcome = sale.apply(command)
            let changes = sale.deltas[written...].map(\.changes)
            hasEffect = hasEffect || !changes.isEmpty
            for violation in sale.violations { add(violation.rule, violation.what, at: show) }
            sale.violations = []
            if let predicted, predicted.refusal != outcome.refusal || !changes.isEmpty {
                add(.linearizability, "was to be \(predicted), and is \(outcome)", at: show)
            }
            let isLoaded = restarted.loadColdOrders(for: [command], at: sale.index) {
                [coldOrders] in
                try? coldOrders.answer($0)
            }
            if !isLoaded { add(.filesAreSound, "shelved orders can't be read", at: show) }
            restarted.beginEntry(sale.index, stamp: sale.now, level: sale.level)
            let other = restarted.apply(command)
            restarted.endEntry()
            if other.refusal != outcome.refusal {
                add(.equalDigests, "\(outcome), and after a restart \(other)", at: show)
            }
            check(outcome, of: command.unattributed, changes, at: show)
        }
    }

    private mutating func check(
        _ outcome: Outcome, of command: Command, _ changes: [RowChanges], at show: Show
    ) {
        if let refusal = outcome.refusal {
            if let lie = sale.lie(in: refusal, to: command) { add(.trueRefusal, lie, at: show) }
        } else if !self.command.isStep {
            switch sale.inventory.dryRun(command, at: sale.now, by: sale.level) {
            case nil: add(.onceIsEnough, "has an effect again: \(command)", at: show)
            case .refused(let refusal)? where !refusal.mayAnswerARepeat:
                add(.onceIsEnough, "\(outcome), and then \(refusal)", at: show)
            case _?: break
            }
        }
        if !sale.inventory.has(command, by: outcome) {
            add(.asAsked, "is not what became of \(command)", at: show)
        }
        if case .event(let event, .first) = outcome, event.content.status == .cancelled {
            let due = sale.inventory.refundsOwed(byEvent: show.event)
            if event.refunds.due < due {
                add(.cancellationReportsRefunds, "\(event.refunds) of \(due)", at: show)
            }
        }
        for change in changes.lazy.flatMap(\.seats)
        where change.before.state == .booked && change.after.state != .booked {
            // Events are numbered by their position.
            let event = shows[Int(change.eventNumber) - 1]
            let history = sale.inventory.history(of: change.seat, at: event.event)
            if history.map({
                !$0.moments.contains { [.cancelled, .exchanged].contains($0.change) }
            }) ?? false {
                add(.seatRemembers, "nobody had \(change.seat)", at: event)
            }
        }
        for refund in changes.lazy.flatMap(\.refunds) {
            if let lie = sale.lie(in: refund) { add(.trueRefusal, lie, at: show) }
        }
    }

    /// A retry with the same key must get the answer to its original request.
    private mutating func repeatRequests(at show: Show) {
        for request in show.requests {
            let command = request.command.again(&sale)
            let answer = sale.inventory.dryRun(
                .shard(Sale.shard, command), at: sale.now, by: sale.level)
            if answer?.refusal == .idempotencyKeyReused {
                add(.keysRemembered, "\(request.role) is a stranger", at: show)
            }
        }
    }

    // MARK: stored state

    private mutating func checkFeed(since before: Inventory) {
        let isForgetting = attempt.name.hasPrefix("after")
        guard !isForgetting else { return }
        let published = Set(before.publishedChanges)
        let lost = published.subtracting(sale.inventory.publishedChanges)
        if !lost.isEmpty { add(.feedStays, "\(lost.count) changes are gone") }
    }

    private mutating func checkFiles(_ stage: Stage) {
        guard let fault = stage.fault(inFilesOf: sale) else { return }
        var places = 0
        for phase in Phase.allCases {
            var sale = stage.repertoire.sale
            for show in stage.repertoire.shows where show.phase == phase {
                for command in attempt.commands(show, &sale) { sale.apply(command) }
            }
            guard !sale.deltas.isEmpty, let fault = stage.fault(inFilesOf: sale) else { continue }
            places += 1
            violations.append(
                Violation(.filesAreSound, "\(name), \(phase.rawValue): \(fault)"))
        }
        if places == 0 { add(.filesAreSound, fault) }
    }
}

/// The sale and the files from which all rounds start.
struct Stage {
    let repertoire: Repertoire
    let restarted: Inventory
    private let files: Files
    /// The same state with its past orders shelved, from which `restarted` has started.
    let coldFiles: Files
    /// The flaws that `holdfast verify` finds in the files before any attempt.
    let flaw: String?

    init(level: FeatureLevel) throws {
        var repertoire = Repertoire(level: level)
        files = try Files()
        try repertoire.writeRows(to: files)
        self.repertoire = repertoire
        coldFiles = try Files(snapshotOf: files)
        try coldFiles.makeOrdersCold()
        restarted = try coldFiles.started()
        flaw = try files.flaw()
    }

    /// Why a node would fail to start from the sale's files, or start in another state.
    func fault(inFilesOf sale: Sale) -> String? {
        do {
            let copy = try Files(snapshotOf: files)
            try copy.write(sale.deltas)
            if try copy.started().digest != sale.inventory.digest { return "another state" }
            return flaw == nil ? try copy.flaw() : nil
        } catch {
            return "\(error)"
        }
    }
}

extension Inventory {
    fileprivate var publishedChanges: [FeedPosition] {
        changes(after: nil, limit: 1_000_000)?.changes.map(\.position) ?? []
    }
}
