import HTTPProtocol

/// Text that pages show to buyers, and that no rule depends on.
struct ShownText: FieldKind {
    let bytesMax: Int
    /// Completes a sentence that begins with the field's name.
    let rule: String
    let example: String
    let isValid: @Sendable (String) -> Bool
    var schema: Schema { .text(bytesMax: bytesMax).such(as: example) }

    func read(_ body: inout BodyReader) throws(JSONError) -> String {
        let text = try body.json.string()
        if body.fault == nil, !(1...bytesMax ~= text.utf8.count && isValid(text)) {
            body.note(.invalid(body.json.path, rule))
        }
        return text
    }
}

extension FieldKind where Self == ShownText {
    static var description: Self { lines(bytesMax: 2_000) }
    static var address: Self { lines(bytesMax: 500) }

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

    /// Other schemes could run scripts. Browsers take `//` and `/\` for the start of a host.
    static var link: Self {
        ShownText(
            bytesMax: 1_000,
            rule: "must be an https URL, or a path that begins with one /, of up to 1000 bytes",
            example: "https://globe.example/logo.png"
        ) { text in
            let bytes = text.utf8
            let start = bytes.starts(with: "/".utf8) ? "/" : "https://"
            return bytes.starts(with: start.utf8)
                && bytes.dropFirst(start.utf8.count).first.map { $0 != UInt8(ascii: "/") } == true
                && text.isPrintable(bytesMax: .max) && !bytes.contains { " \\".utf8.contains($0) }
        }
    }

    static var color: Self {
        ShownText(bytesMax: 7, rule: "must be a colour such as #7a1f2b", example: "#7a1f2b") {
            $0.count == 7 && $0.first == "#" && $0.dropFirst().allSatisfy(\.isHexDigit)
        }
    }
}
