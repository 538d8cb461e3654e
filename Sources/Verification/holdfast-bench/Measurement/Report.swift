import HTTPProtocol

/// The result of a run.
protocol Report: Sendable {
    /// For people.
    var text: String { get }
    /// Whether the run found nothing wrong.
    var isClean: Bool { get }
    func writeFields(to report: inout JSONObjectWriter)
}

extension Report {
    /// For programs: one line.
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
