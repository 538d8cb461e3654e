import Primitives

/// A validated email address. Mail can be sent to it, and it can't be mistaken for anything else in
/// a mail header. The web pages have the same rule in `common/address.js`.
package struct EmailAddress: Sendable {
    /// As it is stored and shown.
    package let text: String

    /// The longest address, from RFC 5321 §4.5.3.1.3, without the angle brackets.
    package static let bytesMax = 254

    /// Nil if no server could deliver to the address.
    package init?(_ typed: String) {
        var text = Self.withoutScheme(typed.normalized)
        guard text.withUTF8(Self.isValid) else { return nil }
        self.text = text
    }

    /// The domain in lower case and in Punycode, as DNS has it.
    package var domain: String { Self.parts(of: text).domain }

    /// The address as a mail header needs it. Some providers have given out addresses such as
    /// `a..b@`, whose first part must be quoted.
    package var inHeader: String {
        let (name, domain) = Self.parts(of: text)
        return name.utf8.split(separator: 0x2E, omittingEmptySubsequences: false)
            .contains(where: \.isEmpty) ? "\"\(name)\"@\(domain)" : "\(name)@\(domain)"
    }

    /// A key for comparing addresses, which is the same for all spellings of one. Replicated rules
    /// depend on it, so its definition must never change.
    /// - Parameter text: normalized, as stored addresses are. It needn't be valid.
    package static func key(of text: String) -> String {
        let text = withoutScheme(text)
        if text.utf8.allSatisfy({ $0 < 0x80 }) {
            // Only makes a copy if there is a capital letter.
            return text.utf8.contains { 0x41...0x5A ~= $0 } ? text.lowercased() : text
        }
        let (name, domain) = parts(of: text)
        // Greek has two small forms of the same capital sigma.
        let letters = lowercaseScalars(of: name).map { $0 == "ς" ? "σ" : $0 }
        return "\(String(String.UnicodeScalarView(letters)))@\(domain)"
    }

    /// Removes a leading `mailto:` in any case, because people copy addresses from links.
    private static func withoutScheme(_ text: String) -> String {
        let scheme = "mailto:".utf8
        // `| 0x20` makes an ASCII letter lower case.
        guard text.utf8.starts(with: scheme, by: { $0 == $1 || $0 > 0x40 && $0 | 0x20 == $1 })
        else { return text }
        return String(decoding: text.utf8.dropFirst(scheme.count), as: UTF8.self)
    }

    /// Whether the text is a name (RFC 5322 §3.2.3, RFC 6532), one `@`, and two or more labels
    /// between dots. It also refuses a leading `-`, `|` or `/`, which `sendmail` may take for an
    /// option, a program or a file, and `=?`, which begins an encoded word in a header.
    private static func isValid(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
        // `last` is the previous byte. It is nil at the start of the name and of each label.
        var isInDomain = false
        var hasDot = false
        var last = Unicode.Scalar?.none
        for byte in text {
            let character = Unicode.Scalar(byte)
            switch character {
            case "@" where !isInDomain, "." where isInDomain:
                if last == nil { return false }
                hasDot = isInDomain
                isInDomain = true
                last = nil
                continue
            // The second pattern is a control character from U+0080 to U+009F, in UTF-8.
            case "?" where last == "=", "\u{80}"..."\u{9F}" where last == "\u{C2}": return false
            case _ where last == nil && "-|/".utf8.contains(byte): return false
            case "a"..."z", "A"..."Z", "0"..."9", "-", "_", "\u{80}"...: break
            default: if isInDomain || !".!#$%&'*+/=?^`{|}~".utf8.contains(byte) { return false }
            }
            last = character
        }
        return hasDot && last != nil && text.count <= bytesMax
    }

    private static func parts(of text: String) -> (name: String, domain: String) {
        let name = text.utf8.prefix { $0 != UInt8(ascii: "@") }
        let domain = String(decoding: text.utf8.dropFirst(name.count + 1), as: UTF8.self)
        let labels = lowercaseScalars(of: domain)
            .split(separator: ".", omittingEmptySubsequences: false)
            .map { Punycode.label($0.map { Int($0.value) }) }
        return (String(decoding: name, as: UTF8.self), labels.joined(separator: "."))
    }

    /// The text in lower case, but only for letters that Unicode 14 had. Unicode never changes
    /// whether two existing letters are a pair, so every version of the standard library gives the
    /// same result.
    private static func lowercaseScalars(of text: String) -> [Unicode.Scalar] {
        text.unicodeScalars.flatMap { letter in
            guard letter.properties.isUppercase else { return [letter] }
            let small = Array(letter.properties.lowercaseMapping.unicodeScalars)
            let isOld = (small + [letter]).allSatisfy { $0.properties.age?.major ?? .max <= 14 }
            return isOld ? small : [letter]
        }
    }
}

/// Encodes international domain names in ASCII (RFC 3492, with the parameters of its §5).
enum Punycode {
    /// Longer labels aren't encoded, because DNS doesn't allow them, and the work grows with the
    /// square of the length.
    private static let labelLengthMax = 63

    /// A domain's label as DNS has it: `xn--bcher-kva` for the code points of `bücher`.
    static func label(_ points: [Int]) -> String {
        var output = points.filter { $0 < 0x80 }.map { UInt8($0) }
        let plainCount = output.count
        guard plainCount < points.count, points.count <= labelLengthMax else {
            return String(String.UnicodeScalarView(points.compactMap { Unicode.Scalar($0) }))
        }
        if plainCount > 0 { output.append(UInt8(ascii: "-")) }
        // The encoding loop of §6.3, where `done` is called h, `least` n, and `next` m.
        var done = plainCount
        var least = 0x80
        var delta = 0
        var bias = 72
        while let next = points.lazy.filter({ [least] in $0 >= least }).min() {
            delta += (next - least) * (done + 1)
            for point in points {
                if point < next { delta += 1 }
                guard point == next else { continue }
                append(delta, bias: bias, to: &output)
                bias = adaptedBias(delta / (done == plainCount ? 700 : 2), count: done + 1)
                delta = 0
                done += 1
            }
            delta += 1
            least = next + 1
        }
        return "xn--" + String(decoding: output, as: UTF8.self)
    }

    /// Appends an integer of variable length (§3.3).
    private static func append(_ number: Int, bias: Int, to output: inout [UInt8]) {
        func digit(_ value: Int) -> UInt8 { UInt8(value < 26 ? 0x61 + value : 0x30 + value - 26) }
        var rest = number
        for digitNumber in 1... {
            let threshold = min(26, max(1, 36 * digitNumber - bias))
            if rest < threshold { break }
            output.append(digit(threshold + (rest - threshold) % (36 - threshold)))
            rest = (rest - threshold) / (36 - threshold)
        }
        output.append(digit(rest))
    }

    /// The bias for the next integer (§6.1), from a delta that is already damped.
    private static func adaptedBias(_ damped: Int, count: Int) -> Int {
        var (delta, bias) = (damped + damped / count, 0)
        while delta > 455 { (delta, bias) = (delta / 35, bias + 36) }
        return bias + 36 * delta / (delta + 38)
    }
}
