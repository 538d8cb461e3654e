import HTTPProtocol
import Primitives

/// An error in a seating plan's file: where it is, what can't be read, and how to correct it.
package struct PlanError: Hashable, Sendable, CustomStringConvertible {
    /// A location in a file.
    package struct Location: Hashable, Sendable, CustomStringConvertible {
        /// The line's number, from 1. Nil in JSON, and for the file as a whole.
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

    package var location: Location
    /// The value in the file. Nil if something is missing.
    package var value: String?
    /// What is wrong, and how to correct it.
    package var message: String

    init(location: Location, value: String? = nil, message: String) {
        self.location = location
        self.value = value?.excerpt
        self.message = message
    }

    package var description: String {
        let value = value.map { "\"\($0)\"" }
        let head = [location.description, value ?? ""].filter { !$0.isEmpty }.joined(separator: " ")
        return (head.isEmpty ? message : "\(head): \(message)").lineForTerminal
    }
}

extension PlanError: JSONEncodable {
    package func appendJSON(to bytes: inout [UInt8]) {
        bytes.appendJSONObject { object in
            object.field("line", location.line)
            object.field("field", location.field)
            object.field("value", value)
            object.field("message", message)
        }
    }
}

/// All errors that prevent a file from being a seating plan.
package struct PlanErrors: Error, Hashable, Sendable {
    /// At least one, in the order of the file.
    package let errors: [PlanError]
    /// How the columns were read. Nil unless the file is a table, and empty without a header.
    package var columns: [ColumnReading]?

    init(_ list: [PlanError]) { self.errors = list }

    init(inOrderOfLines list: [PlanError]) {
        self.errors = list.enumerated().sorted { one, other in
            (one.element.location.line ?? 0, one.offset)
                < (other.element.location.line ?? 0, other.offset)
        }.map(\.element)
    }

    init(_ message: String, value: String? = nil, at location: PlanError.Location = .init()) {
        errors = [PlanError(location: location, value: value, message: message)]
    }

    func with(columns: [ColumnReading]) -> PlanErrors {
        var copy = self
        copy.columns = columns
        return copy
    }
}

extension String {
    /// The text, or its beginning if it is much longer than an id may be. Many errors may quote the
    /// same text.
    var excerpt: String {
        let scalarsMax = 200
        guard utf8.count > scalarsMax, !unicodeScalars.dropFirst(scalarsMax).isEmpty else {
            return self
        }
        return String(unicodeScalars.prefix(scalarsMax)) + "…"
    }
}
