import HTTPProtocol
import API
import SeatingPlans

/// The body of `POST /venues` that a file becomes, for a hall called H.
func body(_ text: String) throws -> String { try body(Array(text.utf8)) }

func body(_ bytes: [UInt8]) throws -> String {
    String(decoding: try PlanFile(bytes).plan.body(name: "H"), as: UTF8.self)
}

/// The sections alone, without the names around them.
func sections(_ text: String) throws -> String {
    let whole = try body(text)
    return String(whole.dropFirst(#"{"name":"H","sections":"#.count).dropLast())
}

/// The file's errors, or none if it is accepted.
func errorMessages(_ text: String) -> [String] { errorMessages(Array(text.utf8)) }

func errorMessages(_ bytes: [UInt8]) -> [String] {
    do throws(PlanErrors) {
        _ = try PlanFile(bytes)
        return []
    } catch {
        return error.errors.map(\.description)
    }
}

/// The file's notes, one on each line.
func notes(_ text: String) throws -> String {
    try PlanFile(Array(text.utf8)).notes.joined(separator: "\n")
}
