import Glibc

/// Renders a letter (the content of a mail to a buyer) as HTML.
extension Letter {
    /// The whole HTML document. Many mail programs drop style sheets, so styles are inline, except
    /// for the colours of dark mode. Nothing is loaded from a server.
    /// - Parameter pictures: the `Content-ID` of each code that has a picture.
    func html(pictures: [String: String]) -> String {
        """
        <!DOCTYPE html>
        <html lang="\(wording.language)"><head><meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark"><title>\(subject.asHTML)</title>
        <style>@media (prefers-color-scheme: dark) {
        body { background: #18181b !important; color: #f4f4f5 !important } }</style></head>
        <body style="margin:0;background:#ffffff;color:#18181b">
        <div style="max-width:560px;margin:auto;font:16px/1.45 sans-serif;word-wrap:break-word">
        <div style="\(shopColors);padding:16px;font-size:20px"><b>\(seller.name.asHTML)</b></div>
        <div style="padding:0 16px"><h1 style="font-size:24px">\(heading.asHTML)</h1>
        \(paragraphs.map(Self.paragraph).joined())
        \(sections.map { html(of: $0, pictures) }.joined())
        <div style="\(Self.rule);font-size:14px">\(footer.map(Self.paragraph).joined())</div>
        </div></div></body></html>
        """
    }

    private static let rule = "border-top:1px solid #888888"

    private static func paragraph(_ text: String) -> String { "<p>\(text.asHTML)</p>\n" }

    private func html(of section: Section, _ pictures: [String: String]) -> String {
        var html = """
            <h2 style="\(Self.rule);font-size:20px;padding-top:16px">\(section.title.asHTML)</h2>
            \(Self.paragraph(section.lines.joined(separator: "\n")))
            """
        for ticket in section.tickets {
            let picture = pictures[ticket.code].map {
                "<img src=\"cid:\($0)\" width=\"232\" height=\"232\" alt=\"QR\"><br>"
            }
            let code = ticket.code.pieces(bytesMax: 4).joined(separator: " ")
            html += """
                <p style="border:1px solid #888888;border-radius:8px;padding:16px;text-align:center;
                line-height:1.8;page-break-inside:avoid">
                <b style="font-size:20px">\(ticket.seat.asHTML)</b><br>\(ticket.fare.asHTML)<br>
                \(picture ?? "")<code style="font-size:16px">\(code.asHTML)</code></p>

                """
        }
        html += section.total.map(Self.paragraph) ?? ""
        guard let link = section.link else { return html }
        return html + """
            <p><a href="\(link.url.asHTML)" style="\(shopColors);display:block;padding:12px;
            border-radius:8px;text-align:center">\(link.label.asHTML)</a></p>

            """
    }

    /// The CSS for the shop's colour as a background. The text is black or white, whichever has the
    /// higher contrast (WCAG 2, relative luminance).
    private var shopColors: String {
        // The linear intensity of red, green or blue, whose byte begins at this bit.
        func light(_ shift: UInt32) -> Double {
            pow((Double(seller.color >> shift & 0xFF) / 255 + 0.055) / 1.055, 2.4)
        }
        let isLight = 0.2126 * light(16) + 0.7152 * light(8) + 0.0722 * light(0) > 0.179
        // Setting bit 24 pads the colour to six digits.
        let digits = String(seller.color | 1 << 24, radix: 16).suffix(6)
        return "background:#\(digits);color:#\(isLight ? "000000" : "ffffff")"
    }
}

extension String {
    /// The text with HTML's special characters escaped. It checks code points and not characters,
    /// because `<` followed by an accent is one character that doesn't equal `<`.
    fileprivate var asHTML: String {
        unicodeScalars.reduce(into: "") { html, scalar in
            switch scalar {
            case "&": html += "&amp;"
            case "<": html += "&lt;"
            case ">": html += "&gt;"
            case "\"": html += "&quot;"
            case "\n": html += "<br>\n"
            default: html.unicodeScalars.append(scalar)
            }
        }
    }
}
