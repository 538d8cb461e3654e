import Primitives

/// The limits of `POST /venues` for one venue, so that files can be checked before anything is
/// sent.
package enum PlanLimits {
    static let seats = 1_000_000
    /// The most seats in rows that aren't a range of plain numbers.
    static let labels = 200_000
    static let sections = 1_000
    static let rows = 20_000
    /// The longest id, name, colour or label. A seat's whole id has the same limit.
    static let textBytes = 128
    /// Limits on a drawing: its width and height, its shapes, and a shape's points and characters.
    static let extent: Int64 = 1_000_000
    package static let shapes = 2_000
    package static let points = 500
    package static let shapeText = 100
    /// The largest file of seats, prices or orders. A million seats need half of it.
    package static let fileBytes = 64 << 20
    /// The most lines of a table that aren't empty: one for each seat, and some for titles.
    static let lines = seats + 1_000
    /// The most columns, which is as many as a spreadsheet has.
    static let columns = 16_384
    /// The most values in JSON. A seat in a pretix plan has about ten.
    static let jsonValues = 8_000_000
    /// Reading stops after this many errors, because every few bytes of a file may be wrong.
    static let errorCount = 1_000

    /// Why a text can't be an id or a name. Nil if it can.
    static func invalidReason(in text: String) -> String? {
        let count = text.utf8.count
        guard count <= textBytes else { return "has \(count) bytes; the limit is \(textBytes)" }
        if let reason = text.isEmpty ? "is empty" : controlCharacterReason(in: text) {
            return reason
        }
        // `POST /venues` normalizes the text again, which may remove characters that the first pass
        // left.
        return text.normalized == text ? nil : "contains an invisible character; type it again"
    }

    static func invalidReason(in labels: LabelRun) -> String? {
        labels.ends.lazy.compactMap { invalidReason(in: $0) }.first
    }

    static func controlCharacterReason(in text: String) -> String? {
        text.unicodeScalars.contains { $0.value < 0x20 || 0x7F...0x9F ~= $0.value }
            ? "contains a control character; type it again" : nil
    }

    /// An error for each limit that the plan as a whole exceeds.
    static func errors(sectionCount: Int, rows drafts: [RowDraft]) -> [PlanError] {
        let labelCount = drafts.reduce(0) { $0 + ($1.range == nil ? $1.seatCount : 0) }
        let checks = [
            (sectionCount, sections, "sections"),
            (drafts.count, rows, "rows"),
            (labelCount, labels, "seats in rows that aren't numbered 1, 2, 3 without a gap"),
        ]
        return checks.filter { $0.0 > $0.1 }.map { count, max, what in
            PlanError(
                location: .init(), value: nil,
                message: "the file has \(count) \(what); the limit is \(max)")
        }
    }
}
