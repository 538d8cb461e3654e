import HTTPProtocol

/// The flaws that a benchmark run found in the cluster, counted by kind, with descriptions of the
/// first few.
struct Findings: Hashable, Sendable {
    /// A kind of finding and its cases.
    struct Kind: Hashable, Sendable {
        var title: String
        var count: Int
        var examples: [String]
    }

    private(set) var kinds: [Kind] = []

    private static let examplesMax = 5

    var isEmpty: Bool { kinds.isEmpty }
    var count: Int { kinds.reduce(0) { $0 + $1.count } }

    /// Adds a case of a kind.
    mutating func add(_ title: String, _ example: @autoclosure () -> String) {
        let index = kinds.firstIndex { $0.title == title } ?? kinds.count
        if index == kinds.count { kinds.append(Kind(title: title, count: 0, examples: [])) }
        kinds[index].count += 1
        if kinds[index].examples.count < Self.examplesMax {
            kinds[index].examples.append(example())
        }
    }

    /// Merges in other findings.
    mutating func add(_ other: Findings) {
        for kind in other.kinds {
            let index = kinds.firstIndex { $0.title == kind.title } ?? kinds.count
            if index == kinds.count {
                kinds.append(kind)
            } else {
                kinds[index].count += kind.count
                let capacity = Self.examplesMax - kinds[index].examples.count
                kinds[index].examples += kind.examples.prefix(capacity)
            }
        }
    }

    /// One line for each kind and each example. Empty if there are no findings.
    var text: String {
        kinds.map { kind in
            "OFF: \(kind.title): \(grouped(kind.count))\n"
                + kind.examples.map { "     \($0)\n" }.joined()
        }.joined()
    }

    /// Writes their number, and one object for each kind.
    func writeFindings(to report: inout JSONObjectWriter) {
        report.field("findings", count)
        report.array("off") { array in
            for kind in kinds {
                array.object { object in
                    object.field("title", kind.title)
                    object.field("count", kind.count)
                    object.array("examples") { array in
                        for example in kind.examples { array.element(example) }
                    }
                }
            }
        }
    }
}

/// The result of a run.
protocol Report: Sendable {
    /// The report as text, for people.
    var text: String { get }
    /// Whether the run found nothing wrong.
    var isClean: Bool { get }
    func writeFields(to report: inout JSONObjectWriter)
}

extension Report {
    /// The report as one line of JSON, for programs.
    var json: String { String(decoding: jsonObject(writeFields), as: UTF8.self) + "\n" }
}

typealias ShowReport = (any Report) -> Void

/// Where a report goes.
enum ReportForm: Hashable, Sendable {
    /// For people, on standard output.
    case text
    /// One line of JSON on standard output. The text for people goes to standard error.
    case json
}
