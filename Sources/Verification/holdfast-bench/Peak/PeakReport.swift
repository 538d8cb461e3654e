import HTTPProtocol
import Primitives

/// The counts from a run of `holdfast-bench peak`, by kind of request.
struct PeakFigures: Sendable {
    var holds = LoadFigures()
    /// Timed from the hold's answer to the order.
    var payments = LoadFigures()
    /// The same purchases, timed from when the hold was due to the order.
    var checkouts = LoadFigures()
    var reads = LoadFigures()
    /// Buyers at a hall that sells out. They are timed until they have a hold, or else a refusal
    /// and the newest map.
    var latecomers = LoadFigures()
    /// The latecomers whose seats were taken.
    var soldOut = 0
    var audience = Audience.Figures()
}

/// The report that `holdfast-bench peak` prints.
struct PeakReport: Report {
    let mix: PeakMix
    let figures: PeakFigures
    let span: Nanoseconds
    var isAtOnce = false
    var processorTimes: [(name: String, time: Nanoseconds)] = []

    static var latencyMax: Milliseconds { .seconds(2) }
    static var refusedPercentMax: Int { 1 }
    /// The share of the offered rate that must be completed. The limit on latency isn't enough,
    /// because in a short run a backlog can grow all the time without reaching it.
    static var completedPercentMin: Int { 95 }

    private var kinds: [(name: String, offered: Int, figures: LoadFigures)] {
        [
            ("holds", mix.holdsPerSecond, figures.holds),
            ("checkouts", mix.purchasesPerSecond, figures.checkouts),
            ("payments", mix.purchasesPerSecond, figures.payments),
            ("reads", mix.readsPerSecond, figures.reads),
            // Too few for a steady rate.
            ("latecomers", 0, figures.latecomers),
            // Their rate depends on how many visitors get a stream.
            ("polls", 0, figures.audience.polls),
        ]
    }

    /// Whether no answer was wrong. An overloaded cluster may refuse requests, or be late.
    var isClean: Bool { kinds.allSatisfy { $0.figures.errors.isEmpty } }

    /// `carried` if the cluster has handled the load, or else the first reason why not.
    var verdict: String {
        guard isClean else { return "wrong answers" }
        for (name, offered, figures) in kinds {
            let all = figures.answers + figures.late + figures.unanswered
            if figures.refused * 100 > all * Self.refusedPercentMax { return "\(name) refused" }
            let p99 = figures.latency.p99
            if p99.microseconds >= Self.latencyMax.rawValue * 1_000 { return "\(name) too slow" }
            if rate(figures.good * 100, in: span) < offered * Self.completedPercentMin {
                return "\(name) fall behind"
            }
        }
        return "carried"
    }

    /// The CPU use during the measurement, in thousandths of a core.
    private func millicores(_ time: Nanoseconds) -> Int {
        rate(time.microseconds, in: span) / 1_000
    }

    /// The stream bytes a second from the node or proxy that sends the most.
    private var streamBytesPerSecond: Int {
        rate(figures.audience.streamBytesByNode.max() ?? 0, in: span)
    }

    var text: String {
        if isAtOnce {
            return "\(grouped(figures.checkouts.good)) booked in \(span.secondsText) s\n"
        }
        var text = "\(mix.percent) % of the peak for \(span.secondsText) s: \(verdict)\n"
        for (name, offered, figures) in kinds where offered + figures.answers > 0 {
            let goal = offered > 0 ? " of \(grouped(offered))" : ""
            text += """
                \(name.padded(to: 16)) \(grouped(rate(figures.good, in: span)))\(goal) \
                a second; refused \(grouped(figures.refused)), \
                unanswered \(grouped(figures.unanswered)), errors \(figures.errorsText)
                  latency (ms)   \(figures.latency.text)

                """
        }
        if mix.visitors > 0 {
            text += """
                visitors         \(grouped(mix.visitors)), \(grouped(figures.audience.streams)) \
                with a stream; oldest map \(figures.audience.oldestMap.secondsText) s
                streams          at most \(grouped(streamBytesPerSecond)) bytes a second from a node

                """
        }
        for (name, time) in processorTimes {
            text += "\(name) used \(decimal(millicores(time), unit: 1_000, places: 2)) cores\n"
        }
        return text
    }

    /// No two fields have the same name.
    func writeFields(to report: inout JSONObjectWriter) {
        report.field("percent", mix.percent)
        report.field("verdict", verdict)
        report.field("duration_us", span.microseconds)
        report.field("booked", figures.checkouts.good)
        report.field("sold_out_per_second", rate(figures.soldOut, in: span))
        report.field("visitors", mix.visitors)
        report.field("oldest_map_us", figures.audience.oldestMap.microseconds)
        report.field("streams", figures.audience.streams)
        report.field("streams_refused", figures.audience.streamsRefused)
        report.field("stream_bytes_per_second", streamBytesPerSecond)
        report.field("stream_bytes_busiest_second", figures.audience.busiestSecondBytes)
        for (name, _, figures) in kinds {
            report.field(key: "\(name)_per_second", rate(figures.good, in: span))
            report.field(key: "\(name)_refused", figures.refused)
            report.field(key: "\(name)_unanswered", figures.unanswered)
            report.field(key: "\(name)_errors", figures.errorCount)
            report.field(key: "\(name)_p99_us", figures.latency.p99.microseconds)
        }
        for (name, time) in processorTimes {
            report.field(key: "\(name)_millicores", millicores(time))
        }
    }
}
