import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// The checks of `holdfast check-shop` that call the cluster as buyers and the shop would.
///
/// The writes lack an `Idempotency-Key` header, so they are invalid, and nothing is sold. A node
/// checks the caller's role before that header, so 401 or 403 means "not allowed", and 400 means
/// "allowed". An invalid request isn't forwarded to the leader, so each node's own settings are
/// tested.
extension ShopCheck {
    private static let noEvent = "evt_" + String(repeating: "0", count: 29)
    private static let noHold = "hold_" + String(repeating: "0", count: 29)
    private static let holdRequest = (path: "/events/\(noEvent)/reservations", body: "{}")
    private static let payingCommit = commit(#""paying": {}"#)
    private static let paidCommit = commit(
        #""paid": {"method": "cash", "reference": "check", "amount": 1, "currency": "EUR"}"#)

    private static func commit(_ form: String) -> (path: String, body: String) {
        ("/reservations/\(noHold)/commit", "{\(form)}")
    }

    func buyers() throws -> String {
        // Buyers could also book by paying with a provider's token. Testing that would need a real
        // hold, so rely on the `provider` check, which shows that there is no provider.
        guard try nodeURLs.allSatisfy({ try status(of: $0).paymentProvider == "own" }) else {
            throw CommandError("buyers may be able to book with a token. Fix `provider` first.")
        }
        for url in nodeURLs {
            try expect([401], from: url, Self.holdRequest, as: nil) {
                "\(url) lets anybody hold seats. " + Self.set(#""open_sales": false"#)
            }
            for call in [Self.payingCommit, Self.paidCommit] {
                for client in [nil, buyer] {
                    try expect([401, 403], from: url, call, as: client) {
                        "\(url) lets shop-key book seats without paying. "
                            + Self.set(#"that key's "role" to "buyer""#)
                    }
                }
            }
        }
        return "without the seller's key, nobody can book a seat that costs money" + exceptions
    }

    func keys() throws -> String {
        let uses = [
            (buyer, "shop-key", "buyer", Self.holdRequest),
            (seller, "seller-key", "seller", Self.payingCommit),
        ]
        for url in try nodeURLs + [edgeURL] {
            for (client, name, role, call) in uses {
                try expect([400], from: url, call, as: client) {
                    "\(url) refuses \(directory)/\(name). "
                        + Self.set("its digest with the role \(role) in `api_keys`")
                }
            }
        }
        return "shop-key may hold seats, and seller-key may take money for them" + exceptions
    }

    func edge() throws -> String {
        let url = try edgeURL
        // A node's answer proves that the edge reaches a node. That the key is accepted proves that
        // the node belongs to this cluster.
        let answer = try get("\(url)/venues?limit=1", as: admin)
        guard answer.status == 200, answer.document?["data"] != nil else {
            throw CommandError(
                "\(url) answers \(answer.status), and doesn't lead to these nodes. Check "
                    + "`upstream` in /etc/nginx/sites-available/holdfast.")
        }
        return "\(url) has a valid certificate, and leads to the nodes"
            + (try checkEdges(at: url)).map { "\nwarning edge: \($0)" }.joined()
    }

    func map() throws -> String {
        guard !origins.isEmpty else {
            throw CommandError(
                "no page may show the map. Add your shop to `cors_origins`, in each "
                    + "/etc/holdfast/node.json and in \(directory).")
        }
        for url in try nodeURLs + [edgeURL] {
            let frame = try get("\(url)/pages/buyer/frame.html")
            guard frame.status == 200, try get("\(url)/pages/buyer/embed.js").status == 200 else {
                throw CommandError(
                    "\(url) doesn't serve the map. Include holdfast-pages.conf in nginx's site.")
            }
            let allowed =
                (frame.fields.text("content-security-policy") ?? "").split(separator: ";")
                .map { $0.split(separator: " ") }.first { $0.first == "frame-ancestors" } ?? []
            if let origin = origins.first(where: { !allowed.contains($0[...]) }) {
                throw CommandError(
                    "\(url) doesn't let \(origin) show the map. "
                        + Self.set(#""cors_origins": ["\#(origin)"]"#))
            }
            let seats = try get("\(url)/events/\(Self.noEvent)/seatmap")
            try expect([404], seats, from: url) {
                "\(url) shows no seats without a token. " + Self.set(#""open_reads": true"#)
            }
        }
        return "\(origins.joined(separator: " and ")) may show it" + exceptions
    }

    private var edgeURL: String {
        get throws {
            guard let bytes = try? readFile("\(directory)/edge/domain") else {
                throw CommandError(
                    "the edge is unknown. Write its domain to \(directory)/edge/domain.")
            }
            return "https://" + String(decoding: bytes, as: UTF8.self).filter { !$0.isWhitespace }
        }
    }

    private func expect(
        _ statuses: Set<Int>, from url: String, _ call: (path: String, body: String),
        as client: ClusterClient?, else problem: () -> String
    ) throws {
        let call = ClusterClient.Call(
            method: .post, url: url + call.path, body: Array(call.body.utf8),
            headers: [("Content-Type", "application/json")])
        try expect(statuses, try send(call, as: client), from: url, else: problem)
    }

    private func expect(
        _ statuses: Set<Int>, _ answer: Answer, from url: String, else problem: () -> String
    ) throws {
        // Only a node's own refusals have a `detail`.
        guard [400, 401, 403, 404].contains(answer.status), answer.document?["detail"] != nil else {
            throw CommandError(
                "\(url) answers \(answer.status), which proves nothing. Fix `nodes` and `edge`."
            )
        }
        guard statuses.contains(answer.status) else { throw CommandError(problem()) }
    }
}
