// The reports behind `/health`. A node, or a program beside the nodes such as the mail daemon,
// lists the incidents that an operator has to act on. Nodes pass these reports to each other, so
// that any node can show them all.

package import Primitives

/// A problem that an operator has to act on.
package struct Incident: Hashable, Sendable {
    /// The kind of incident. It is a text rather than an enum, so that a node can pass on the codes
    /// of a newer version.
    package var code: String
    /// Nil if it concerns the whole cluster.
    package var organization: String?
    /// Says what to do.
    package var detail: String
    package var since: WallTime

    package init(code: String, organization: String?, detail: String, since: WallTime) {
        self.code = code
        self.organization = organization
        self.detail = detail
        self.since = since
    }
}

/// The incidents of one node, or of a program that has reported to it.
package struct HealthReport: Hashable, Sendable {
    package struct Source: Hashable, Sendable {
        /// Such as `mail` or `node`.
        package var program: String
        /// The organization of the API key that the program uses.
        package var organization: String?
        /// Tells apart several copies of a program.
        package var name: String

        package init(program: String, organization: String? = nil, name: String) {
            self.program = program
            self.organization = organization
            self.name = name
        }
    }

    package var source: Source
    /// How long ago the report was made. Unlike a time, this is right even if the nodes' clocks are
    /// not.
    package var age: Milliseconds
    package var incidents: [Incident]

    /// With these limits, a report fits into one frame.
    package static let incidentsMax = 64
    private static let textBytesMax = 1_024

    package init(from source: Source, age: Milliseconds = .zero, _ incidents: [Incident]) {
        self.source = source
        self.age = age
        self.incidents = Array(incidents.prefix(Self.incidentsMax))
    }

    func encode(into writer: inout ByteWriter) {
        func write(_ texts: String?...) {
            for text in texts { writer.bytes(Array((text ?? "").utf8.prefix(Self.textBytesMax))) }
        }
        write(source.program, source.organization, source.name)
        writer.u32(UInt32(clamping: age.rawValue))
        for incident in incidents {
            write(incident.code, incident.organization, incident.detail)
            writer.i64(incident.since.rawValue)
        }
    }

    static func decode(from reader: inout ByteReader) throws(ByteReaderError) -> HealthReport? {
        func text() throws(ByteReaderError) -> String? {
            let bytes = try reader.slice(max: textBytesMax)
            return bytes.isEmpty ? nil : String(decoding: bytes, as: UTF8.self)
        }
        let source = try Source(program: text() ?? "", organization: text(), name: text() ?? "")
        var report = HealthReport(from: source, age: Milliseconds(Int64(try reader.u32())), [])
        while reader.remaining > 0, report.incidents.count < incidentsMax {
            let code = try text()
            let organization = try text()
            let detail = try text()
            guard let code, let detail, let since = WallTime(encoded: try reader.i64()) else {
                return nil
            }
            report.incidents.append(
                Incident(code: code, organization: organization, detail: detail, since: since))
        }
        return report
    }
}
