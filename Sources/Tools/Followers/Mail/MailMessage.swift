import Glibc
import Primitives

/// A name and an address that can't become anything else in a header.
struct Correspondent {
    let name: String?
    let address: String
    var domain: String { String(address.split(separator: "@").last ?? "") }

    /// Nil if no server could deliver to the address.
    init?(name: String? = nil, address: String) {
        let parts = address.utf8.split(
            separator: UInt8(ascii: "@"), omittingEmptySubsequences: false
        )
        .map { String(decoding: $0, as: UTF8.self) }
        func has(_ part: String, only signs: String) -> Bool {
            part.utf8.allSatisfy {
                $0 >= 0x80 || isalnum(Int32($0)) != 0 || signs.utf8.contains($0)
            }
        }
        // RFC 5322 §3.2.3. A first `-`, `|` or `/` may be taken for an option, program or file.
        guard parts.count == 2, let first = parts[0].utf8.first, !"-|/".utf8.contains(first),
            !address.contains("=?"), has(parts[0], only: ".!#$%&'*+-/=?^_`{|}~"),
            !parts[1].isEmpty, has(parts[1], only: ".-_")
        else { return nil }
        self.name = name?.isEmpty == false ? name : nil
        // Some providers have given out addresses such as `a..b@`, which need quotes.
        self.address = ".\(parts[0]).".contains("..") ? "\"\(parts[0])\"@\(parts[1])" : address
    }

    /// `tickets@globe.example`, or `Globe Theatre <tickets@globe.example>`.
    init?(typed text: String) {
        guard text.hasSuffix(">"), let sign = text.lastIndex(of: "<") else {
            self.init(address: text)
            return
        }
        let name = text[..<sign].split { $0 == " " || $0 == "\"" }.joined(separator: " ")
        self.init(name: name, address: String(text[sign...].dropFirst().dropLast()))
    }
}

/// A letter as a MIME message. Lines end with a line feed, as `sendmail` expects.
struct MailMessage {
    let bytes: [UInt8]

    init(_ letter: Letter, from sender: Correspondent) {
        let text = [
            "Content-Type: text/plain; charset=utf-8",
            "Content-Transfer-Encoding: quoted-printable", "",
            Self.quotedPrintable(letter.paragraphs.joined(separator: "\n\n")),
        ]
        let from = sender.name.map { "\(Self.phrase($0))\n <\(sender.address)>" }
        var lines = [
            "From: \(from ?? sender.address)",
            "To: \(letter.recipient.address)", "Subject: \(Self.words(letter.subject))",
            "Date: \(Self.date(letter.notice.at))",
            "Message-ID: <\(letter.notice.id)@\(sender.domain)>", "Auto-Submitted: auto-generated",
            "Content-Language: \(letter.wording.language)", "MIME-Version: 1.0",
        ]
        if let entry = letter.calendar?.bytes(domain: sender.domain) {
            // Neither encoding can contain `=_`.
            lines += ["Content-Type: multipart/mixed; boundary=\"=_part\"", "", "--=_part"] + text
            lines += [
                "--=_part", "Content-Type: text/calendar; charset=utf-8; method=PUBLISH",
                "Content-Disposition: attachment; filename=\"event.ics\"",
                "Content-Transfer-Encoding: base64", "",
            ]
            lines += Base64.encode(entry).pieces(bytesMax: 76) + ["--=_part--"]
        } else {
            lines += text
        }
        bytes = Array((lines.joined(separator: "\n") + "\n").utf8)
    }

    private static func phrase(_ name: String) -> String {
        let isPlain = name.utf8.allSatisfy { isalnum(Int32($0)) != 0 || $0 == UInt8(ascii: " ") }
        return isPlain ? name : encoded(name)
    }

    private static func words(_ text: String) -> String {
        let isPlain = text.utf8.allSatisfy { 0x20..<0x7f ~= $0 } && !text.contains("=?")
        return isPlain && text.utf8.count < 70 ? text : encoded(text)
    }

    /// RFC 2047 §2. With 39 bytes, a word and the field's name stay within 76 characters.
    private static func encoded(_ text: String) -> String {
        text.oneLine.pieces(bytesMax: 39)
            .map { "=?utf-8?b?\(Base64.encode(Array($0.utf8)))?=" }.joined(separator: "\n ")
    }

    /// RFC 2045 §6.7.
    private static func quotedPrintable(_ text: String) -> String {
        text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map {
            line in
            var (done, current) = ("", "")
            for (place, byte) in line.enumerated() {
                let isPlain =
                    0x21..<0x7f ~= byte && byte != UInt8(ascii: "=")
                    || byte == UInt8(ascii: " ") && place < line.count - 1
                let piece =
                    isPlain ? "\(Unicode.Scalar(byte))" : "=\(Hex.encode([byte]).uppercased())"
                if current.utf8.count + piece.utf8.count > 75 {
                    (done, current) = (done + current + "=\n", "")
                }
                current += piece
            }
            return done + current
        }.joined(separator: "\n")
    }

    /// RFC 5322 §3.3. The program never sets a locale, so the names are English.
    private static func date(_ time: WallTime) -> String {
        var (seconds, parts) = (Int(time.rawValue / 1_000), tm())
        gmtime_r(&seconds, &parts)
        var text = [UInt8](repeating: 0, count: 64)
        let count = strftime(&text, 64, "%a, %d %b %Y %H:%M:%S +0000", &parts)
        return String(decoding: text[..<count], as: UTF8.self)
    }
}

extension String {
    /// With spaces in place of line breaks and other controls.
    var oneLine: String {
        String(
            UnicodeScalarView(
                unicodeScalars.map {
                    $0.properties.generalCategory == .control || "\u{2028}"..."\u{2029}" ~= $0
                        ? " " : $0
                }))
    }

    /// Cuts only between code points.
    func pieces(bytesMax: Int) -> [String] {
        var pieces = [""]
        for scalar in unicodeScalars {
            if pieces[pieces.count - 1].utf8.count + scalar.utf8.count > bytesMax {
                pieces.append("")
            }
            pieces[pieces.count - 1].unicodeScalars.append(scalar)
        }
        return pieces
    }
}
