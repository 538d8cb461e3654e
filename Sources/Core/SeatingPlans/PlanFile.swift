import HTTPProtocol
import Primitives

/// A venue's seats, read from an organizer's file. This is the module's entry point: it recognises
/// the format, and runs the reader for it.
package struct PlanFile: Sendable {
    /// The kind of file. A new kind needs a reader like `PretixReader` that fills a `PlanBuilder`.
    package enum Format: String, CaseIterable, Sendable {
        /// The body of `POST /venues`.
        case venue
        /// A seating plan of pretix.
        case pretix
        /// Lines with separators, typed by people or saved by a spreadsheet.
        case table
    }

    /// Says why the nodes would refuse a drawing's body, if they would.
    package typealias DrawingCheck = @Sendable ([UInt8]) -> String?

    package let format: Format
    package private(set) var plan: SeatingPlan
    /// How each column was read. Empty unless the file is a table.
    package private(set) var columns: [ColumnReading] = []
    private let readingNotes: [String]

    /// Notes for the user about anything that was left out or reinterpreted, or may sell badly.
    package var notes: [String] { readingNotes + [plan.salesOrderNote].compactMap(\.self) }

    /// Reads a whole file. If anything can't be read, nothing is accepted.
    package init(
        _ bytes: [UInt8], overrides: [ColumnOverride] = [], drawingError: DrawingCheck
    ) throws(PlanErrors) {
        let text = try FileText(bytes)
        guard !text.isBlank else { throw PlanErrors("the file is empty") }
        guard text.isJSON else {
            let table = try TableReader.read(text.bytes, overrides: overrides, keepsLines: false)
            format = .table
            plan = table.plan
            readingNotes = table.notes.map(\.lineForTerminal)
            columns = table.columns
            return
        }
        guard overrides.isEmpty else {
            throw PlanErrors("this is JSON, not a table, so it has no columns; remove --column")
        }
        let document = try text.json()
        // pretix's API wraps the plan in an object with other data.
        if let plan = [document, document["layout"]].compactMap(\.self).first(where: {
            $0["zones"] != nil
        }) {
            let read = try PretixReader.read(plan)
            format = .pretix
            self.plan = read.plan
            readingNotes = read.notes
        } else if document["sections"] != nil {
            let read = try VenueReader.read(document)
            format = .venue
            plan = read.plan
            readingNotes = read.notes
            try plan.drawing?.check(as: plan.sections, refusalReason: drawingError)
        } else {
            throw PlanErrors(
                "this is JSON, but not a seating plan with \"zones\" or \"sections\"; bring a "
                    + "table (CSV) with the columns Section, Row and Seat")
        }
    }

    /// Moves these sections, given by id or name, to the front, so that "Best available" offers
    /// their seats first.
    package mutating func sellFirst(_ sections: [String]) throws(PlanErrors) {
        try plan.sellFirst(sections)
    }
}
