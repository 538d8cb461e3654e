import HTTPProtocol
import Inventory
import Primitives

// Checks for values that occur in several requests, such as ids, names and lists of seats, and the
// conversion of parsing errors into a `Problem` (an HTTP error response).

extension Problem {
    init(_ error: JSONError) {
        switch error.reason {
        case .malformed(.nul):
            self = .invalid(error.path, "must not contain a NUL character")
        case .malformed:
            self.init(.malformedRequest, "The body \(error.message).")
        case .wrongType, .notAnInteger, .missing, .duplicate, .unwanted:
            // An empty path means the body itself.
            self =
                error.path.isEmpty
                ? Problem(.malformedRequest, "The body \(error.message).")
                : .invalid(error.path, error.message)
        case .outOfRange:
            self = .unprocessable(error.path, error.message)
            if ["ttl_seconds", "extend_seconds"].contains(error.path) { code = .ttlOutOfRange }
        case .tooManyElements:
            self.init(.limitExceeded, field: error.path, error.message)
        }
    }

    /// Returns the problem for a body that isn't JSON, with the position and the name of the
    /// invalid character in its detail.
    func withErrorPosition(in body: [UInt8]) -> Problem {
        var problem = self
        do {
            var reader = JSONReader(body)
            try reader.skipValue()
            try reader.finish()
        } catch {
            problem.detail = "The body is not valid JSON: \(error.explanation(in: body))."
        }
        return problem
    }

    init(_ error: QueryError) { self = .invalid(error.parameter, error.message) }

    static func invalidID(_ text: String, _ field: String) -> Problem {
        .invalid(
            field,
            "must be 1 to \(FieldRule.idBytesMax) bytes of printable UTF-8\(text.unprintable)")
    }
}

extension UnsafeBufferPointer<UInt8> {
    /// Whether a client may choose this text as an id.
    var isID: Bool { isPrintable(bytesMax: FieldRule.idBytesMax) }

    fileprivate func isPrintable(bytesMax: Int) -> Bool {
        guard 1...bytesMax ~= count else { return false }
        if isPrintableASCII { return true }
        var last: UInt8 = 0
        for byte in self {
            // In UTF-8, the C1 control characters are C2 80 to C2 9F.
            guard byte >= 0x20, byte != 0x7F, last != 0xC2 || byte >= 0xA0 else { return false }
            last = byte
        }
        return true
    }
}

extension String {
    /// Whether this has 1 to `bytesMax` bytes and no control characters (C0, DEL and C1).
    func isPrintable(bytesMax: Int) -> Bool {
        var text = self
        return text.withUTF8 { $0.isPrintable(bytesMax: bytesMax) }
    }

    /// The end of an error message, which names the first control character and its position. Empty
    /// if the text has none.
    fileprivate var unprintable: String {
        let position = TextPosition(
            in: Array(utf8), ofFirst: { $0.properties.generalCategory == .control })
        guard let position, let character = position.character else { return "" }
        return ", but contains \(character.title) at \(position)"
    }
}

enum FieldRule {
    /// The limit for an id that a client chooses.
    static let idBytesMax = 128
    /// The limit for a name that people read.
    static let nameBytesMax = 256

    static func requireID(_ text: String, _ field: @autoclosure () -> String) throws(Problem) {
        guard text.isPrintable(bytesMax: idBytesMax) else { throw .invalidID(text, field()) }
    }

    static func requireName(_ text: String, _ field: @autoclosure () -> String) throws(Problem) {
        guard text.isPrintable(bytesMax: nameBytesMax) else {
            throw .invalid(
                field(), "must be 1 to \(nameBytesMax) bytes of printable UTF-8\(text.unprintable)")
        }
    }

    static func requireCurrency(
        _ text: String, _ field: @autoclosure () -> String
    ) throws(Problem) {
        guard text.utf8.count == 3,
            text.utf8.allSatisfy({ UInt8(ascii: "A")...UInt8(ascii: "Z") ~= $0 })
        else { throw .invalid(field(), "must be an ISO 4217 code in capitals, such as EUR") }
    }

    /// Requires at least one id, all well formed and different. The reader checks the upper limit.
    static func requireSeats(
        _ seats: InlineTexts, _ field: @autoclosure () -> String
    ) throws(Problem) {
        guard seats.count > 0 else {
            throw Problem(.limitExceeded, field: field(), "must name at least one seat")
        }
        // Compared by bytes, so two Unicode spellings of an id are different ids here. Holds have
        // few seats, and for few seats a set would take longer.
        let isShortList = seats.count <= 16
        var seen: Set<[UInt8]> = []
        for index in 0..<seats.count {
            guard seats.withText(at: index, \.isID) else {
                throw .invalidID(seats.wrappedValue[index], "\(field())[\(index)]")
            }
            let isRepeated = seats.withText(at: index) { seat in
                isShortList
                    ? (0..<index).contains { seats.withText(at: $0, seat.hasSameBytes) }
                    : !seen.insert(Array(seat)).inserted
            }
            if isRepeated {
                throw .unprocessable("\(field())[\(index)]", "repeats an earlier seat")
            }
        }
    }
}
