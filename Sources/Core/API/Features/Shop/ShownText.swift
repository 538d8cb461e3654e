import HTTPProtocol

/// A kind of request field for text that pages show to buyers, such as a description, a link or a
/// colour. No rule of the sale depends on such a text.
struct ShownText: FieldKind {
    let bytesMax: Int
    /// The error message, without the field's name.
    let rule: String
    let example: String
    let isValid: @Sendable (String) -> Bool
    var schema: Schema { .text(bytesMax: bytesMax).withExample(example) }

    func read(_ body: inout BodyReader) throws(JSONError) -> String {
        let text = try body.json.string()
        if body.firstProblem == nil, !(1...bytesMax ~= text.utf8.count && isValid(text)) {
            body.reject(.invalid(body.json.path, rule))
        }
        return text
    }
}

extension FieldKind where Self == ShownText {
    static var description: Self { lines(bytesMax: 2_000) }
    static var address: Self { lines(bytesMax: 500) }

    /// Printable text, which may have line breaks and tabs.
    static func lines(bytesMax: Int) -> Self {
        ShownText(
            bytesMax: bytesMax, rule: "must be 1 to \(bytesMax) bytes of plain text",
            example: "Globe"
        ) { text in
            text.utf8.split { "\n\r\t".utf8.contains($0) }.allSatisfy {
                String(decoding: $0, as: UTF8.self).isPrintable(bytesMax: bytesMax)
            }
        }
    }

    /// An `https` URL or a path. Other schemes could run scripts. A path must not begin with `//`
    /// or `/\`, because browsers take these for the start of a host.
    static var link: Self {
        ShownText(
            bytesMax: 1_000,
            rule: "must be an https URL, or a path that begins with one /, of up to 1000 bytes",
            example: "https://globe.example/logo.png"
        ) { text in
            let bytes = text.utf8
            let start = bytes.starts(with: "/".utf8) ? "/" : "https://"
            let byteAfterStart = bytes.dropFirst(start.utf8.count).first
            return bytes.starts(with: start.utf8) && byteAfterStart != nil
                && byteAfterStart != UInt8(ascii: "/")
                && text.isPrintable(bytesMax: .max) && !bytes.contains { " \\".utf8.contains($0) }
        }
    }

    static var color: Self {
        ShownText(bytesMax: 7, rule: "must be a colour such as #7a1f2b", example: "#7a1f2b") {
            $0.count == 7 && $0.first == "#" && $0.dropFirst().allSatisfy(\.isHexDigit)
        }
    }
}
