/// A node's `/metrics`, parsed line by line.
struct Scrape {
    /// Keyed by the full name, labels included, such as `holdfast_holds_total{outcome="accepted"}`.
    private var samples: [String: Double] = [:]
    /// Names with a type and a help text.
    private(set) var described: [String: String] = [:]

    init(_ text: String) throws {
        var helped: Set<Substring> = []
        for line in text.split(separator: "\n") {
            let fields = line.split(separator: " ", maxSplits: 3)
            if line.hasPrefix("# HELP "), fields.count == 4 {
                helped.insert(fields[2])
            } else if line.hasPrefix("# TYPE "), fields.count == 4 {
                guard helped.contains(fields[2]) else {
                    throw ClusterFailure("no help before \(line)")
                }
                described[String(fields[2])] = String(fields[3])
            } else if let space = line.lastIndex(of: " "),
                let value = Double(line[line.index(after: space)...])
            {
                samples[String(line[..<space])] = value
            } else {
                throw ClusterFailure("no sample: \(line)")
            }
        }
    }

    subscript(name: String) -> Double? { samples[name] }

    /// How often a route was answered with this status.
    func requests(_ route: String, _ status: Int) -> Double? {
        let fields = route.split(separator: " ")
        let labels = #"route="\#(fields[1])",method="\#(fields[0])",status="\#(status)""#
        return samples["holdfast_http_request_duration_seconds_count{\(labels)}"]
    }
}

extension TestCluster {
    func metrics(of node: Int) throws -> Scrape {
        try Scrape(try send(.get("/metrics"), to: node).text)
    }
}
