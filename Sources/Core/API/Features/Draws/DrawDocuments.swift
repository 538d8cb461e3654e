package import HTTPProtocol
import Inventory
import Primitives

// The documents and errors of draws. A draw puts the buyers who came before a sale into a random
// order. Its `commitment` is published first, and its `secret` after the draw, so that anybody can
// check the order. The draw may also use a beacon, which is a public source of random values.

extension RouteGroup {
    /// Draws have no routes of their own. Waiting rooms and ballots show their documents.
    static let draws = RouteGroup(
        routes: [], documents: [.beaconSettings, .draw, .beacon],
        problem: { refusal, _ in
            switch refusal {
            case .feature(.draw(let error)): error.problem
            case .notFound(.draw):
                Problem(.notFound, "This event has no draw, or its entries can't be read yet.")
            default: nil
            }
        })
}

extension NamedSchema {
    static let draw = ResponseBody<DrawView>("Draw") { draw, fields in
        fields.always("commitment", draw?.commitment)
        fields.optional("secret", draw?.secret)
        fields.optional("beacon", draw?.beacon, .beacon)
        fields.optional("entries", draw?.entries?.count)
        fields.optional("entries_digest", draw?.entries?.digest)
        fields.optional("closed_at", draw?.entries?.closedAt)
        // `rests_on` says whether a beacon's value decided the order, or the secret alone.
        let isDrawn = draw?.entries != nil && draw?.secret != nil
        fields.when(isDrawn) {
            let source = draw?.beacon?.value == nil ? "secret" : "beacon"
            $0.always("rests_on", source, as: .oneOf(["beacon", "secret"]))
        }
    }

    static let beacon = ResponseBody<DrawBeacon>("Beacon") { beacon, fields in
        fields.always("chain", beacon?.chain, as: .text())
        fields.always("round", beacon?.round, as: .integer(1...Int64.max))
        fields.optional("value", beacon?.value)
    }
}

extension Incoming {
    /// The response head for a public list, such as a draw's entries, which never changes.
    package var listResponse: HTTPResponse {
        response(.ok) { headers in
            headers.add("Content-Type", "text/plain; charset=utf-8")
            headers.add("Cache-Control", "public, max-age=86400, immutable")
        }
    }
}

extension DrawError {
    fileprivate var problem: Problem {
        switch self {
        case .drawFixed:
            .unprocessable("draw", "can't change after the first buyer has joined")
        case .beaconFixed:
            .unprocessable("beacon", "can't change after the first buyer has joined")
        case .noBeacon:
            .unprocessable(
                "beacon", "requires a draw, and must be set before the first buyer joins")
        case .beaconTooEarly:
            .unprocessable(
                "beacon.value",
                "can't be set before on_sale_at, because it would reveal the draw's result")
        case .drawStands:
            .unprocessable("beacon.value", "can't be set after the draw")
        }
    }
}
