import HTTPProtocol

/// Recognises files that people offer as a seating plan but that can't be read, such as a PDF, so
/// that the error can say what to use instead.
enum ForeignFormat {
    private static let table = "a table (CSV) with the columns Section, Row and Seat"
    private static let advice = "bring \(table), or a pretix plan, or draw the hall at /organize"

    /// The first bytes of each format. The web page decodes a binary file as Windows-1252 before it
    /// sends it, so some signatures are also listed as the text that results.
    private static let signatures: [(name: String, bytes: [UInt8]?, texts: [String])] = [
        ("a spreadsheet file or an archive", nil, ["PK\u{3}\u{4}"]),
        ("an old spreadsheet file", [0xD0, 0xCF, 0x11, 0xE0], ["ÐÏ\u{11}à"]),
        ("a picture", [0x89, 0x50, 0x4E, 0x47], ["‰PNG", "GIF87a", "GIF89a"]),
        ("a picture", [0xFF, 0xD8, 0xFF], ["ÿØÿ"]),
        ("a PDF", nil, ["%PDF"]), ("an RTF document", nil, ["{\\rtf"]),
        ("an SQLite database", nil, ["SQLite format 3"]),
        ("a CAD drawing", nil, [12, 14, 15, 18, 21, 24, 27, 32].map { "AC10\($0)" }),
    ]

    /// Throws if the file begins like one of these formats.
    static func refuse(bySignature file: [UInt8]) throws(PlanErrors) {
        for (name, bytes, texts) in signatures
        where bytes.map(file.starts) == true
            || texts.contains(where: { file.starts(with: $0.utf8) })
        {
            let isSpreadsheet = name.contains("spreadsheet")
            throw PlanErrors(
                "this is \(name); \(isSpreadsheet ? "save it as CSV and use that file" : advice)")
        }
    }

    /// The refusal for a text that can't be read as a table, if it has a known format.
    static func refusal(ofText text: [UInt8]) -> PlanErrors? {
        let start = String(decoding: text.prefix(4_096).filter { $0 > 0x20 }, as: UTF8.self)
            .lowercased()
        let name: String
        if start.hasPrefix("<") {
            let isPage = ["<html", "<!doctypehtml", "<table"].contains { start.contains($0) }
            name = isPage ? "a web page" : start.contains("<svg") ? "an SVG picture" : "XML"
        } else if start.contains("0section2header") || start.hasPrefix("0section2") {
            name = "a CAD drawing"
        } else if start.contains("insertinto") || start.contains("createtable") {
            name = "an SQL dump"
        } else {
            return nil
        }
        return PlanErrors("this is \(name); \(advice)")
    }

    /// The refusal for JSON that is neither a pretix plan nor a venue.
    static func refusal(of document: JSONValue) -> PlanErrors {
        // A report is a list of objects, or has such a list for each label or category
        // (docs.seats.io/docs/api/chart-reports/detail).
        var entry = document[0]
        if case .object(let members) = document {
            entry = members.lazy.compactMap { $0.value[0] }.first
        }
        let name =
            if ["subChart", "subChartFloors", "venueType"].contains(where: { document[$0] != nil })
            {
                "a seats.io chart, which Holdfast doesn't read"
            } else if entry?["labels"] != nil {
                "a seats.io report, which Holdfast doesn't read"
            } else if document["type"]?.text == "FeatureCollection" {
                "a map in GeoJSON"
            } else if entry?["row"] != nil || document["seats"] != nil {
                "a list of seats in JSON"
            } else {
                "JSON, but not a seating plan with \"zones\" or \"sections\""
            }
        return PlanErrors("this is \(name); \(advice)")
    }
}
