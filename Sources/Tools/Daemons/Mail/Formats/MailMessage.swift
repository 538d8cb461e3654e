import Glibc
import Inventory
import Primitives

// Encodes a letter (the content of a mail to a buyer) as a MIME message: plain text, HTML with the
// tickets' QR codes, and calendar attachments.

/// The sender's name and address.
struct MailSender {
    let name: String?
    /// The address in the form that a header needs.
    let address: String
    /// The domain as it was typed, because the ids of calendar entries contain it and must stay the
    /// same.
    let domain: String

    private init?(name: String? = nil, address: String) {
        // `EmailAddress` requires a dot in the domain, but the sender may be at a host such as
        // localhost. So a suffix is added for the check, and removed afterwards.
        let ending = address.hasSuffix(".") ? "x" : ".x"
        guard let padded = EmailAddress(address + ending) else { return nil }
        self.name = name?.isEmpty == false ? name?.oneLine : nil
        self.address = String(padded.inHeader.dropLast(ending.count))
        domain = String(address.split(separator: "@").last ?? "")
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

    /// Its header's lines, an empty line, and its body.
    private typealias Part = [String]

    /// - Parameters:
    ///   - pictures: PNG files, by their tickets' codes.
    ///   - revisedAt: its date, and the time of its calendar entries.
    init(
        _ letter: Letter, for job: MailJob, from sender: MailSender,
        pictures: [String: [UInt8]], revisedAt: WallTime
    ) {
        var names = [String: String]()
        var images = [Part]()
        for (number, ticket) in zip(1..., letter.tickets) {
            guard let picture = pictures[ticket.code] else { continue }
            let id = "\(number).\(job.id)@holdfast"
            names[ticket.code] = id
            images.append(Self.image("ticket-\(number).png", id: id, picture))
        }
        let page = [Self.text("html", letter.html(pictures: names))] + images
        let versions = [
            Self.text("plain", letter.text),
            Self.multipart("related", "; type=\"text/html\"", page),
        ]
        let entries = letter.calendar.map {
            let name = $0.isCancelled ? "cancel.ics" : "event.ics"
            return ["Content-Disposition: attachment; filename=\"\(name)\""]
                + Self.text("calendar; method=\($0.method)", $0.text(from: sender, at: revisedAt))
        }
        var lines = Self.head(
            from: sender, or: letter.seller.name, to: letter.recipient.inHeader,
            subject: letter.subject, id: job.id, at: revisedAt)
        lines += ["Content-Language: \(letter.wording.language)"]
        if let address = letter.seller.replyAddress { lines += ["Reply-To: \(address.inHeader)"] }
        lines += Self.multipart(
            "mixed", "", [Self.multipart("alternative", "", versions)] + entries)
        bytes = Array((lines.joined(separator: "\n") + "\n").utf8)
    }

    /// A message from the sender to the sender.
    init(testOf sender: MailSender, at time: WallTime) {
        let head = Self.head(
            from: sender, or: "Holdfast", to: sender.address,
            subject: "Your ticket shop can send mail", id: "test.\(time.rawValue)", at: time)
        let body = Self.text("plain", "Holdfast sent this message to try your mail account.\n")
        bytes = Array((head + body).joined(separator: "\n").utf8)
    }

    private static func head(
        from sender: MailSender, or name: String, to recipient: String, subject: String,
        id: String, at time: WallTime
    ) -> [String] {
        [
            "From: \(phrase(sender.name ?? name))\n <\(sender.address)>", "To: \(recipient)",
            "Subject: \(isPlain(subject) ? folded(subject) : encoded(subject))",
            "Date: \(date(time))",
            "Message-ID: <\(id)@\(sender.address.split(separator: "@").last ?? "")>",
            "Auto-Submitted: auto-generated", "MIME-Version: 1.0",
        ]
    }

    private static func text(_ subtype: String, _ text: String) -> Part {
        [
            "Content-Type: text/\(subtype); charset=utf-8",
            "Content-Transfer-Encoding: quoted-printable", "", quotedPrintable(text),
        ]
    }

    private static func image(_ name: String, id: String, _ bytes: [UInt8]) -> Part {
        [
            "Content-ID: <\(id)>", "Content-Type: image/png",
            "Content-Disposition: inline; filename=\"\(name)\"",
            "Content-Transfer-Encoding: base64", "",
        ] + Base64.encode(bytes).pieces(bytesMax: 76)
    }

    private static func multipart(_ subtype: String, _ parameters: String, _ parts: [Part]) -> Part
    {
        guard parts.count > 1 else { return parts[0] }
        // The boundary can't occur in a part, because quoted-printable and Base64 never give `=_`.
        let boundary = "=_\(subtype)"
        return ["Content-Type: multipart/\(subtype); boundary=\"\(boundary)\"\(parameters)", ""]
            + parts.flatMap { ["--\(boundary)"] + $0 } + ["--\(boundary)--"]
    }

    /// Whether a header can have the text without encoding. Spam filters count needless encoding
    /// against a message, as Rspamd's SUBJ_EXCESS_BASE64 and FROM_EXCESS_BASE64 do. The length
    /// limit keeps a line within 998 bytes, even with escapes.
    private static func isPlain(_ text: String) -> Bool {
        text.utf8.allSatisfy { 0x20..<0x7f ~= $0 } && !text.contains("=?") && text.utf8.count < 490
    }

    /// A display name, quoted or encoded if necessary (RFC 5322 §3.2.4).
    private static func phrase(_ name: String) -> String {
        guard isPlain(name) else { return encoded(name) }
        if name.allSatisfy({ $0.isLetter || $0.isNumber || $0 == " " }) { return folded(name) }
        return folded("\"\(name.replacing("\\", with: "\\\\").replacing("\"", with: "\\\""))\"")
    }

    /// Breaks a header's text into lines (RFC 5322 §2.2.3). With 69 characters, a line and the
    /// field's name stay within 78.
    private static func folded(_ text: String) -> String {
        var lines: [String] = []
        for word in text.split(separator: " ") {
            if let last = lines.last, last.count + word.count < 69 {
                lines[lines.count - 1] += " \(word)"
            } else {
                lines.append(String(word))
            }
        }
        return lines.joined(separator: "\n ")
    }

    /// Encodes a header's text as Base64 "encoded words" (RFC 2047 §2). With 39 bytes, a word and
    /// the field's name stay within 76 characters.
    private static func encoded(_ text: String) -> String {
        text.oneLine.pieces(bytesMax: 39)
            .map { "=?utf-8?b?\(Base64.encode(Array($0.utf8)))?=" }.joined(separator: "\n ")
    }

    /// RFC 2045 §6.7.
    private static func quotedPrintable(_ text: String) -> String {
        text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map {
            line in
            var (done, current) = ("", "")
            for (index, byte) in line.enumerated() {
                let isPlain =
                    0x21..<0x7f ~= byte && byte != UInt8(ascii: "=")
                    || byte == UInt8(ascii: " ") && index < line.count - 1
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
        var seconds = Int(time.rawValue / 1_000)
        var parts = tm()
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

    /// Splits the text into pieces of at most this size, and never inside a code point.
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
