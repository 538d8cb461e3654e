import Primitives

/// An address that mail can be sent to, and that can't become anything else in a header. The pages
/// have the same rule in `common/address.js`.
package struct EmailAddress: Sendable {
    /// As it is stored and shown.
    package let text: String

    /// RFC 5321 §4.5.3.1.3, less the angle brackets.
    package static let bytesMax = 254

    /// Nil if no server could deliver to the address.
    package init?(_ typed: String) {
        var text = Self.withoutScheme(typed.normalized)
        guard text.withUTF8(Self.isFit) else { return nil }
        self.text = text
    }

    /// The domain as DNS has it.
    package var domain: String { Self.parts(of: text).domain }

    /// Some providers have given out addresses such as `a..b@`, which need quotes.
    package var inHeader: String {
        let (name, domain) = Self.parts(of: text)
        return name.utf8.split(separator: 0x2E, omittingEmptySubsequences: false)
            .contains(where: \.isEmpty) ? "\"\(name)\"@\(domain)" : "\(name)@\(domain)"
    }

    /// The same for all spellings of one address. Rules of the log depend on it, so it never
    /// changes.
    /// - Parameter text: normalized, as stored addresses are. It needn't be fit.
    package static func key(of text: String) -> String {
        let text = withoutScheme(text)
        if text.utf8.allSatisfy({ $0 < 0x80 }) {
            return text.utf8.contains { 0x41...0x5A ~= $0 } ? text.lowercased() : text
        }
        let (name, domain) = parts(of: text)
        let letters = smallLetters(of: name).map { $0 == "ς" ? "σ" : $0 }
        return "\(String(String.UnicodeScalarView(letters)))@\(domain)"
    }

    /// People copy addresses from links.
    private static func withoutScheme(_ text: String) -> String {
        let scheme = "mailto:".utf8
        guard text.utf8.starts(with: scheme, by: { $0 == $1 || $0 > 0x40 && $0 | 0x20 == $1 })
        else { return text }
        return String(decoding: text.utf8.dropFirst(scheme.count), as: UTF8.self)
    }

    /// A name (RFC 5322 §3.2.3, RFC 6532), one `@`, and two or more labels between dots. `sendmail`
    /// may take a first `-`, `|` or `/` for an option, a program or a file, and `=?` begins an
    /// encoded word.
    private static func isFit(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
        var (isInDomain, hasDot, last) = (false, false, Unicode.Scalar?.none)
        for byte in text {
            let sign = Unicode.Scalar(byte)
            switch sign {
            case "@" where !isInDomain, "." where isInDomain:
                if last == nil { return false }
                (hasDot, isInDomain, last) = (isInDomain, true, nil)
                continue
            case "?" where last == "=", "\u{80}"..."\u{9F}" where last == "\u{C2}": return false
            case _ where last == nil && "-|/".utf8.contains(byte): return false
            case "a"..."z", "A"..."Z", "0"..."9", "-", "_", "\u{80}"...: break
            default: if isInDomain || !".!#$%&'*+/=?^`{|}~".utf8.contains(byte) { return false }
            }
            last = sign
        }
        return hasDot && last != nil && text.count <= bytesMax
    }

    private static func parts(of text: String) -> (name: String, domain: String) {
        let name = text.utf8.prefix { $0 != UInt8(ascii: "@") }
        let domain = String(decoding: text.utf8.dropFirst(name.count + 1), as: UTF8.self)
        let labels = smallLetters(of: domain)
            .split(separator: ".", omittingEmptySubsequences: false)
            .map { Punycode.label($0.map { Int($0.value) }) }
        return (String(decoding: name, as: UTF8.self), labels.joined(separator: "."))
    }

    /// Unicode never changes whether two existing letters are a pair. Later letters are left alone,
    /// so that every version of the standard library gives the same result.
    private static func smallLetters(of text: String) -> [Unicode.Scalar] {
        text.unicodeScalars.flatMap { letter in
            guard letter.properties.isUppercase else { return [letter] }
            let small = Array(letter.properties.lowercaseMapping.unicodeScalars)
            let isOld = (small + [letter]).allSatisfy { $0.properties.age?.major ?? .max <= 14 }
            return isOld ? small : [letter]
        }
    }
}
