import HTTPProtocol
import Primitives

// The results of `holdfast-bench crowd`, which fills a waiting room and sells a stadium to the
// people it admits. `serving` is the highest number in the line that was admitted.

/// The people who got seats, grouped by their number in the line and by when they arrived.
struct CrowdGroups: Sendable {
    struct Group: Hashable, Sendable {
        /// A range of numbers or of arrival positions, from 1.
        var range: ClosedRange<Int>
        var buyers = 0
        var seats = 0

        /// The share of the group that bought seats, in thousandths.
        var share: Int { buyers * 1_000 / range.count }
    }

    /// Groups of admitted people by number, then one group for everybody who wasn't admitted.
    let byNumber: [Group]
    /// Groups of all people, in order of arrival.
    let byArrival: [Group]

    private static var groups: Int { 10 }

    init(_ crowd: Crowd, _ line: WaitingLine, serving: Int) {
        var byNumber = Self.split(1...max(min(serving, crowd.count), 1))
        if serving < crowd.count { byNumber.append(Group(range: (serving + 1)...crowd.count)) }
        var byArrival = Self.split(1...crowd.count)
        for (position, person) in crowd.line.enumerated() {
            let seats = line.seats(ofNumber: position + 1)
            guard seats > 0 else { continue }
            Self.count(seats, at: position + 1, in: &byNumber)
            Self.count(seats, at: person.rawValue + 1, in: &byArrival)
        }
        (self.byNumber, self.byArrival) = (byNumber, byArrival)
    }

    private static func split(_ range: ClosedRange<Int>) -> [Group] {
        let count = min(groups, range.count)
        return (0..<count).map {
            Group(range: (range.count * $0 / count + 1)...(range.count * ($0 + 1) / count))
        }
    }

    private static func count(_ seats: Int, at position: Int, in groups: inout [Group]) {
        guard let index = groups.firstIndex(where: { $0.range.contains(position) }) else { return }
        groups[index].buyers += 1
        groups[index].seats += seats
    }
}

/// Figures about polls and reconnects while people waited.
struct LineFigures: Sendable {
    var pollCount = 0
    var latency = LatencyHistogram()
    var reconnects = 0
}

/// The report that `holdfast-bench crowd` prints.
struct CrowdReport: Report {
    let options: CrowdOptions
    let sale: SaleReport
    let joined: LoadReport
    let numbered: LoadReport
    let groups: CrowdGroups
    let serving: Int
    let line: LineFigures
    let jumpers: Int
    let findings: Findings

    var isClean: Bool { findings.isEmpty }

    var text: String {
        let byNumber = groups.byNumber.map {
            "  places \(grouped($0.range.lowerBound)) to \(grouped($0.range.upperBound)): "
                + "\(percent($0.share)) of them have seats, \(grouped($0.seats)) together\n"
        }.joined()
        let byArrival = groups.byArrival.map { percent($0.share) }.joined(separator: ", ")
        return """
            joined           \(grouped(options.people)) people in \(joined.span.secondsText) s: \
            \(grouped(joined.perSecond)) a second; ms: \(joined.latency.text)
            read a number    everybody, \(grouped(numbered.perSecond)) a second, and the draw's \
            public data gives the same
            \(watchedText)waited           \(grouped(options.stayingCount)) people, of whom \
            \(grouped(options.listeners)) listened (\(grouped(line.reconnects)) reconnects) and \
            the others looked \(grouped(line.pollCount)) times; ms: \(line.latency.text)
            admitted         \(grouped(serving)); \(grouped(jumpers)) failed to jump the line
            \(byNumber)by arrival       share with seats in each tenth: \(byArrival)
            \(sale.textWithoutFindings)\(findings.text)
            """
    }

    private var watchedText: String {
        numbered.watchedCPUPerAnswer.map {
            "  \($0.time.oneDecimal) microseconds of processor time for each, node with process "
                + "\($0.process.rawValue)\n"
        }.joined()
    }

    private func percent(_ share: Int) -> String { decimal(share, unit: 10, places: 1) + " %" }

    /// Includes the sale's fields.
    func writeFields(to report: inout JSONObjectWriter) {
        sale.writeFigures(to: &report)
        report.object("joins") { joined.writeFields(to: &$0) }
        report.object("places") { numbered.writeFields(to: &$0) }
        report.field("served", serving)
        report.field("looks", line.pollCount)
        report.object("look_latency_us") { line.latency.writeLatencies(to: &$0) }
        report.field("reconnects", line.reconnects)
        report.field("turned_away", jumpers)
        report.array("by_number") { groups.byNumber.writeGroups(to: &$0) }
        report.array("by_arrival") { groups.byArrival.writeGroups(to: &$0) }
        findings.writeFindings(to: &report)
    }
}

extension [CrowdGroups.Group] {
    fileprivate func writeGroups(to array: inout JSONArrayWriter) {
        for group in self {
            array.object { object in
                object.field("first", group.range.lowerBound)
                object.field("last", group.range.upperBound)
                object.field("buyers", group.buyers)
                object.field("seats", group.seats)
            }
        }
    }
}
