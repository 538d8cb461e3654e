import HTTPProtocol
import Primitives
import SystemIO

/// Writes the benchmark's HTTP requests directly as bytes. Nodes ignore the value of `Host`, so a
/// request can be resent to another node unchanged.
extension [UInt8] {
    /// Appends a request without a body.
    mutating func appendRequest(_ method: StaticString, _ path: String, key: AdminKey? = nil) {
        append(method)
        append(" ")
        append(contentsOf: path.utf8)
        append(" HTTP/1.1\r\nHost: holdfast\r\n")
        append(key)
        append("\r\n")
    }

    /// Appends a request with a JSON body.
    mutating func appendRequest(
        _ method: StaticString, _ path: String, key: AdminKey? = nil,
        idempotencyKey: String? = nil, body: [UInt8]
    ) {
        append(method)
        append(" ")
        append(contentsOf: path.utf8)
        append(" HTTP/1.1\r\nHost: holdfast\r\nContent-Type: application/json\r\n")
        append(key)
        if let idempotencyKey {
            append("Idempotency-Key: ")
            append(contentsOf: idempotencyKey.utf8)
            append("\r\n")
        }
        append("Content-Length: ")
        appendDecimal(body.count)
        append("\r\n\r\n")
        append(contentsOf: body)
    }

    private mutating func append(_ key: AdminKey?) {
        guard let key else { return }
        append("Authorization: Bearer ")
        append(contentsOf: key.text.utf8)
        append("\r\n")
    }
}

func jsonObject(_ write: (inout JSONObjectWriter) -> Void) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.appendJSONObject(write)
    return bytes
}

/// A key for creating venues and events, cancelling orders and listing a user's orders.
struct AdminKey: Hashable, Sendable {
    let text: String

    /// The default path that `scripts/cluster up` writes the key to.
    static var localFile: String { ".holdfast/admin-key" }

    /// Takes the first line of a key file. Returns nil if it is empty or isn't valid in a header.
    init?(file: [UInt8]) {
        let line = (file.textOfSecret ?? file).prefix {
            $0 != UInt8(ascii: "\n") && $0 != UInt8(ascii: "\r")
        }
        text = String(decoding: line, as: UTF8.self).normalized
        guard !text.isEmpty, text.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) else {
            return nil
        }
    }

    static func read(_ path: String) throws(BenchError) -> AdminKey {
        let bytes: [UInt8]
        do throws(SystemError) {
            bytes = try readFile(path)
        } catch {
            throw .file(path, reason: "\(error)")
        }
        if let key = AdminKey(file: bytes) { return key }
        let stray = TextPosition(in: bytes, ofFirst: { !(0x21...0x7E ~= $0.value) })
        let character = stray.flatMap { position in
            position.character.map { "\(position): \($0.title)" }
        }
        throw .file(path, reason: "contains no key" + (character.map { " (\($0))" } ?? ""))
    }
}
