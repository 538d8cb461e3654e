import HTTPProtocol
import Primitives

/// A venue's seats, read from a file.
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

    package let format: Format
    package let plan: SeatingPlan
    /// Notes for the user about anything that was left out or reinterpreted.
    package let notes: [String]

    /// Reads a whole file. If anything can't be read, nothing is accepted.
    /// - Parameter drawingFault: says why the nodes would refuse a drawing's body, if they would.
    package init(_ bytes: [UInt8], drawingFault: ([UInt8]) -> String?) throws(PlanFaults) {
        let text = try FileText(bytes)
        let encoding = [text.note].compactMap(\.self)
        guard text.isJSON else {
            let table = try TableReader.read(text.bytes)
            (format, plan) = (.table, table.plan)
            notes = encoding + table.notes.map(\.lineForTerminal)
            return
        }
        let document = try Self.json(text.bytes)
        // pretix's API wraps the plan in an object with other data.
        if let plan = [document, document["layout"]].compactMap(\.self).first(where: {
            $0["zones"] != nil
        }) {
            let read = try PretixReader.read(plan)
            (format, self.plan, notes) = (.pretix, read.plan, encoding + read.notes)
        } else if document["sections"] != nil {
            (format, plan, notes) = (.venue, try VenueReader.read(document), encoding)
            try plan.drawing?.check(as: plan.sections, fault: drawingFault)
        } else {
            throw PlanFaults(
                "this JSON is not a seating plan; it has neither \"zones\" nor \"sections\""
            )
        }
    }

    private static func json(_ bytes: [UInt8]) throws(PlanFaults) -> JSONValue {
        do {
            return try JSONValue(parsing: bytes, dialect: .configuration)
        } catch {
            if let normalized = normalizedJSON(bytes),
                let document = try? JSONValue(parsing: normalized, dialect: .configuration)
            {
                return document
            }
            throw PlanFaults("this is not valid JSON: \(error.explanation(in: bytes))")
        }
    }
}
