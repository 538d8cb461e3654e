import HTTPProtocol
import Primitives

/// The counts from one measurement of a load. An answer is *good* if it is the expected one, and
/// *definite* if it isn't retried.
struct LoadFigures: Sendable {
    var startedAt = MonotonicTime.zero
    var endedAt = MonotonicTime.zero
    /// This program's CPU time during the measurement.
    var generatorCPU = Nanoseconds.zero
    /// The CPU time of the watched processes.
    var watched: [(process: ProcessNumber, time: Nanoseconds)] = []
    private(set) var good = 0
    /// Good answers that arrived after the measurement ended.
    private(set) var late = 0
    private(set) var refused = 0
    /// Definite answers that are neither good nor refusals, by status.
    private(set) var errors: [UInt16: Int] = [:]
    /// Calls that had no definite answer when the program gave up.
    private(set) var unanswered = 0
    /// Requests that were due when the run ended, but had no free connection.
    var unsent = 0
    /// Covers good answers, and the waits of unanswered calls. Measured from when each request was
    /// due, including retries.
    private(set) var latency = LatencyHistogram()

    /// Records a definite answer.
    mutating func record(_ verdict: AnswerVerdict, _ status: UInt16, _ span: Nanoseconds) {
        switch verdict {
        case .good:
            good += 1
            latency.record(span)
        case .refused: refused += 1
        case .wrong: errors[status, default: 0] += 1
        case .preparation: break
        }
    }

    /// Records an answer that arrived after the end. It doesn't count towards the rate, but
    /// omitting its latency would flatter the figures.
    mutating func recordLate(_ verdict: AnswerVerdict, _ status: UInt16, _ span: Nanoseconds) {
        guard verdict == .good else { return record(verdict, status, span) }
        late += 1
        latency.record(span)
    }

    mutating func recordUnanswered(_ span: Nanoseconds) {
        unanswered += 1
        latency.record(span)
    }

    var errorCount: Int { errors.values.reduce(0, +) }
    var answers: Int { good + refused + errorCount }

    /// Such as `3  400: 1  500: 2`.
    var errorsText: String {
        errors.sorted { $0.key < $1.key }
            .reduce(grouped(errorCount)) { $0 + "  \($1.key): \(grouped($1.value))" }
    }
}

/// The report that a load command prints.
struct LoadReport: Report {
    /// The label for good answers, such as `holds accepted`.
    let goal: String
    let figures: LoadFigures
    let connections: Int
    let tally: CallTally

    var latency: LatencyHistogram { figures.latency }
    var span: Nanoseconds { Nanoseconds(from: figures.startedAt, to: figures.endedAt) }
    var perSecond: Int { rate(figures.good, in: span) }

    /// This program's CPU time per answer.
    var generatorCPUPerRequest: Nanoseconds {
        Nanoseconds(figures.generatorCPU.rawValue / UInt64(max(figures.answers, 1)))
    }

    /// The watched processes' CPU time per good answer.
    var watchedCPUPerAnswer: [(process: ProcessNumber, time: Nanoseconds)] {
        figures.watched.map {
            ($0.process, Nanoseconds($0.time.rawValue / UInt64(max(figures.good, 1))))
        }
    }

    /// Whether every request was sent in time and got the expected answer.
    var isClean: Bool {
        figures.good > 0 && figures.refused == 0 && figures.errors.isEmpty
            && figures.unanswered == 0 && figures.unsent == 0
    }

    private var watchedText: String {
        watchedCPUPerAnswer.map {
            "process \($0.process.rawValue) CPU  \($0.time.oneDecimal) microseconds each\n"
        }.joined()
    }

    var text: String {
        """
        \(goal.padded(to: 16)) \(grouped(figures.good)) in \(span.secondsText) s: \
        \(grouped(perSecond)) a second, \(connections) connections
        refused          \(grouped(figures.refused))
        errors           \(figures.errorsText)
        unanswered       \(grouped(figures.unanswered)), \
        never asked \(grouped(figures.unsent)), answered late \(grouped(figures.late))
        latency (ms)     \(latency.text)
        generator CPU    \(generatorCPUPerRequest.oneDecimal) microseconds a request
        retries          \(tally.text)
        \(watchedText)
        """
    }

    func writeFields(to report: inout JSONObjectWriter) {
        report.field("goal", goal)
        report.field("per_second", perSecond)
        report.field("good", figures.good)
        report.field("late", figures.late)
        report.field("refused", figures.refused)
        report.field("errors", figures.errorCount)
        report.field("unanswered", figures.unanswered)
        report.field("unasked", figures.unsent)
        report.field("connections", connections)
        report.field("duration_us", span.microseconds)
        report.object("latency_us") { latency.writeLatencies(to: &$0) }
        report.field("generator_cpu_ns_per_request", Int(generatorCPUPerRequest.rawValue))
        report.array("watched") { array in
            for watched in watchedCPUPerAnswer {
                array.object { object in
                    object.field("pid", watched.process.rawValue)
                    object.field("cpu_ns_each", Int(watched.time.rawValue))
                }
            }
        }
        report.object("retries") { tally.writeTally(to: &$0) }
    }
}

extension String {
    func padded(to width: Int) -> String {
        self + String(repeating: " ", count: max(width - count, 0))
    }
}

extension Nanoseconds {
    /// Such as `8.7`, in microseconds.
    var oneDecimal: String { decimal(Int(rawValue), unit: 1_000, places: 1) }
}

extension CallTally {
    /// Such as `redirected 1, unavailable 0, outcome unknown 0, lost 0, unreachable 0`.
    var text: String {
        "redirected \(redirected), unavailable \(unavailable), "
            + "outcome unknown \(outcomeUnknown), lost \(lost), unreachable \(refused)"
    }

    func writeTally(to object: inout JSONObjectWriter) {
        object.field("redirected", redirected)
        object.field("unavailable", unavailable)
        object.field("outcome_unknown", outcomeUnknown)
        object.field("lost", lost)
        object.field("unreachable", refused)
    }
}
