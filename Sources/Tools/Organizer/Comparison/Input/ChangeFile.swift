import CommandSupport
import HTTPProtocol
import Primitives
import SeatingPlans

/// A file with changes, webhooks' bodies or pages of the feed, one after another or in arrays.
struct ChangeFile {
    /// The types of the webhooks that aren't changes, and are skipped.
    private enum Notice: String {
        case webhooksChecked = "webhooks.checked"
        case clusterRestored = "cluster.restored"
    }

    private(set) var changes: [Change] = []
    /// How many changes have a type that this version doesn't know.
    private(set) var unknownCount = 0
    /// Whether the file has nothing at all, as after a download that has failed.
    private(set) var isBlank = true
    /// Whether the file has changes, but none of a known type.
    var isUnread: Bool { changes.isEmpty && unknownCount > 0 }

    init(_ path: String, encoding: String? = nil) throws {
        let file = try InputFile.export(at: path, encoding: encoding)
        for (line, text) in Self.documents(in: file.bytes) {
            isBlank = false
            do {
                try read(FileText(Array(text)).json())
            } catch let error as PlanErrors {
                throw CommandError("\(path), from line \(line) on: \(error.errors[0])")
            } catch {
                throw CommandError("\(path), line \(line): \(error)")
            }
        }
    }

    private mutating func read(_ document: JSONValue) throws(CommandError) {
        // A page has its changes in `data`, and a webhook's body has a single change there.
        if case .array(let elements) = document["data"] ?? document {
            for element in elements { try read(element) }
        } else if let body = document.text.flatMap({ try? JSONValue(parsing: Array($0.utf8)) }) {
            // A database exports each stored body as a JSON string, so parse what the string
            // contains.
            try read(body)
        } else if document.decode("type", as: Notice.self) == nil {
            let change = try Change(document["data"] ?? document)
            if let change { changes.append(change) } else { unknownCount += 1 }
        }
    }

    /// Splits the text into JSON documents. A document ends where a line, an object or an array
    /// ends outside of any brackets. So `{"a":1}{"b":2}` is two documents, and an object that is
    /// spread over ten lines is one.
    private static func documents(in bytes: [UInt8]) -> [(line: Int, text: ArraySlice<UInt8>)] {
        var documents: [(line: Int, text: ArraySlice<UInt8>)] = []
        var first: (offset: Int, line: Int)?
        var line = 1
        var depth = 0
        var isInText = false
        var isEscaped = false
        for (offset, byte) in bytes.enumerated() {
            if first == nil, byte > 0x20 { first = (offset, line) }
            var ends = byte == UInt8(ascii: "\n")
            if ends { line += 1 }
            switch Unicode.Scalar(byte) {
            case _ where isEscaped: isEscaped = false
            case "\\": isEscaped = true
            case "\"": isInText.toggle()
            case _ where isInText: break
            case "{", "[": depth += 1
            case "}", "]":
                depth -= 1
                ends = true
            default: break
            }
            guard let start = first, ends && depth <= 0 || offset == bytes.count - 1 else {
                continue
            }
            documents.append((start.line, bytes[start.offset...offset]))
            first = nil
        }
        return documents
    }
}
