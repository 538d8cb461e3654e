import HTTPProtocol
import Primitives

// Finds the query parameters that a route doesn't read. The response warns about them, and some
// routes check that ignoring them does no harm.

extension Request {
    /// The query's parameters that the route doesn't read. Malformed ones keep their escapes.
    private var unknownParameters: [(name: String, value: String)] {
        guard var rest = incoming.head.query else { return [] }
        var unknown: [(name: String, value: String)] = []
        while !rest.isEmpty {
            let pair = rest.prefix { $0 != UInt8(ascii: "&") }
            rest = rest.dropFirst(pair.count + 1)
            let sent = pair.prefix { $0 != UInt8(ascii: "=") }
            guard !sent.isEmpty, !isKnown(parameter: sent) else { continue }
            let decoded = try? QueryParameters(pair).parameters.first
            let name = decoded?.name ?? String(decoding: sent, as: UTF8.self)
            if !isKnown(parameter: Array(name.utf8)[...]) {
                unknown.append((name, decoded?.value ?? ""))
            }
        }
        return unknown
    }

    private func isKnown(parameter name: ArraySlice<UInt8>) -> Bool {
        // Every route accepts `group`, which picks a cluster. `GET /changes` may have used `cursor`
        // instead of `after`.
        incoming.route.queryNames.contains { $0.withUTF8Buffer { name.elementsEqual($0) } }
            || name.elementsEqual("group".utf8)
            || hasFeedCursor && name.elementsEqual("cursor".utf8)
    }

    /// The unknown parameters as JSON fields, nested as PHP and Rails do: `a[b]=c` is the field `a`
    /// with the value `{"b": "c"}`.
    var parameterFields: [JSONValue.Member] {
        unknownParameters.map { name, text in
            let path = name.split { $0 == "[" || $0 == "]" }.prefix(JSONReader.depthMax)
            let value = path.dropFirst().reversed().reduce(JSONValue.string(text)) {
                .object([JSONValue.Member(String($1), $0)])
            }
            return JSONValue.Member(String(path.first ?? ""), value)
        }
    }

    /// Adds a warning for each unknown parameter. Even strict handling only warns, because existing
    /// clients add parameters to bypass caches. Pages, probes and providers' webhooks get no
    /// warning.
    mutating func warnOfParameters() {
        guard incoming.route.access != .open else { return }
        let unknown = unknownParameters
        guard !unknown.isEmpty else { return }
        var decoding = incoming.decoding
        for (name, _) in unknown {
            decoding.ignored.addParameter(name, known: incoming.route.queryNames)
        }
        incoming.decoding = decoding
    }
}
