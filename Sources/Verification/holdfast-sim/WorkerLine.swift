import Primitives
import SaleChecks
import Simulation

/// One line of the report that a worker process, which runs seeds, writes to its parent. Any other
/// output, such as the message of a failed invariant, belongs to the current seed.
enum WorkerLine: Hashable {
    case begins(seed: UInt64)
    case violates(Violation)
    case ends(seed: UInt64, Tally)

    var text: String {
        switch self {
        case .begins(let seed): "begin \(seed)"
        case .violates(let violation):
            "broken \(violation.at?.rawValue ?? -1)|\(violation.rule.rawValue)|"
                + String(violation.what.map { $0 == "\n" ? " " : $0 })
        case .ends(let seed, let tally):
            "end \(seed) \(tally.span.rawValue) \(tally.steps) \(tally.served) \(tally.hash)"
        }
    }

    init?(_ text: String) {
        let fields = text.split(separator: " ")
        switch fields.first {
        case "begin":
            guard fields.count == 2, let seed = UInt64(fields[1]) else { return nil }
            self = .begins(seed: seed)
        case "broken":
            let parts = text.dropFirst("broken ".count).split(separator: "|", maxSplits: 2)
            guard parts.count == 3, let at = Int64(parts[0]),
                let rule = Violation.Rule(rawValue: String(parts[1]))
            else { return nil }
            // A time of -1 means that the violation has none.
            self = .violates(
                Violation(rule, String(parts[2]), at: at < 0 ? nil : Milliseconds(at)))
        case "end":
            guard fields.count == 6, let seed = UInt64(fields[1]), let span = Int64(fields[2]),
                let steps = UInt64(fields[3]), let served = Int(fields[4]),
                let hash = UInt64(fields[5])
            else { return nil }
            self = .ends(
                seed: seed,
                Tally(span: Milliseconds(span), steps: steps, served: served, hash: hash))
        default: return nil
        }
    }
}

/// The totals of one or more runs.
struct Tally: Hashable {
    /// Virtual time.
    var span = Milliseconds.zero
    /// The number of inputs to all nodes.
    var steps: UInt64 = 0
    var served = 0
    /// The hash of a run's trace. For several runs, it covers all of them regardless of order.
    var hash: UInt64 = 0

    static func += (a: inout Tally, b: Tally) {
        a.span = a.span + b.span
        a.steps += b.steps
        a.served += b.served
        a.hash &+= b.hash
    }
}

extension Tally {
    init(_ report: SimulationReport) {
        self.init(
            span: report.span, steps: report.steps, served: report.served, hash: report.hash)
    }
}
