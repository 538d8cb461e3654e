import HTTPProtocol
import Primitives

/// Something in a file that can't be read, and how to correct it.
package struct PlanFault: Hashable, Sendable, CustomStringConvertible {
    /// A place in a file.
    package struct Place: Hashable, Sendable, CustomStringConvertible {
        /// From 1. Nil in JSON, and for the file as a whole.
        package var line: Int?
        /// The column's name in the header, or the path in JSON: `zones[0].rows[2]`.
        package var field: String?

        init(line: Int? = nil, field: String? = nil) {
            self.line = line
            self.field = field?.excerpt
        }

        package var description: String {
            [line.map { "line \($0)" }, field].compactMap(\.self).joined(separator: ", ")
        }
    }

    package var place: Place
    /// The value in the file. Nil if something is missing.
    package var value: String?
    /// The fault, and how to correct it.
    package var message: String

    init(place: Place, value: String? = nil, message: String) {
        self.place = place
        self.value = value?.excerpt
        self.message = message
    }

    package var description: String {
        let value = value.map { "\"\($0)\"" }
        let head = [place.description, value ?? ""].filter { !$0.isEmpty }.joined(separator: " ")
        return (head.isEmpty ? message : "\(head): \(message)").lineForTerminal
    }
}

extension PlanFault: JSONEncodable {
    package func appendJSON(to bytes: inout [UInt8]) {
        bytes.appendJSONObject { fault in
            fault.field("line", place.line)
            fault.field("field", place.field)
            fault.field("value", value)
            fault.field("message", message)
        }
    }
}

/// All faults that prevent a file from being a seating plan.
package struct PlanFaults: Error, Hashable, Sendable {
    /// At least one, in the order of the file.
    package let faults: [PlanFault]
    /// How the columns were read. Nil unless the file is a table, and empty without a header.
    package var columns: [ColumnReading]?

    init(_ faults: [PlanFault]) { self.faults = faults }

    init(inOrderOfLines faults: [PlanFault]) {
        self.faults = faults.enumerated().sorted { one, other in
            (one.element.place.line ?? 0, one.offset)
                < (other.element.place.line ?? 0, other.offset)
        }.map(\.element)
    }

    init(_ message: String, value: String? = nil, at place: PlanFault.Place = .init()) {
        faults = [PlanFault(place: place, value: value, message: message)]
    }

    func with(columns: [ColumnReading]) -> PlanFaults {
        var faults = self
        faults.columns = columns
        return faults
    }
}

extension String {
    /// The text, or its beginning if it is much longer than an id may be. Many faults may quote the
    /// same text.
    var excerpt: String {
        let scalarsMax = 200
        guard utf8.count > scalarsMax, !unicodeScalars.dropFirst(scalarsMax).isEmpty else {
            return self
        }
        return String(unicodeScalars.prefix(scalarsMax)) + "…"
    }
}
