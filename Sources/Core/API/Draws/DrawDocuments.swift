package import HTTPProtocol
import Inventory
import Primitives

extension RouteGroup {
    /// Draws have no routes of their own. They are part of other features' documents.
    static let draws = RouteGroup(
        routes: [], documents: [.beaconSettings, .draw, .beacon],
        problem: { refusal, _ in
            switch refusal {
            case .feature(.draw(let fault)): fault.problem
            case .notFound(.draw):
                Problem(.notFound, "This event has no draw, or its entries can't be read yet.")
            default: nil
            }
        })
}

extension NamedSchema {
    static let draw = NamedSchema(
        "Draw",
        [
            .always("commitment", .word), .maybe("secret", .word),
            .maybe("beacon", .named(.beacon)), .maybe("entries", .count),
            .maybe("entries_digest", .word), .maybe("closed_at", .time),
            .maybe("rests_on", .oneOf(["beacon", "secret"])),
        ])

    static let beacon = NamedSchema(
        "Beacon",
        [
            .always("chain", .text()), .always("round", .integer(1...Int64.max)),
            .maybe("value", .word),
        ])
}

extension Exchange {
    /// The response head for a public list, which never changes.
    package var listResponse: HTTPResponse {
        response(.ok) { headers in
            headers.add("Content-Type", "text/plain; charset=utf-8")
            headers.add("Cache-Control", "public, max-age=86400, immutable")
        }
    }
}

extension DrawView {
    func writeDraw(to parent: inout JSONObjectWriter) {
        parent.object("draw") { object in
            object.field("commitment", Hex.encode(commitment.bytes))
            if let secret { object.field("secret", Hex.encode(secret.bytes)) }
            beacon?.writeBeacon(to: &object)
            guard let entries else { return }
            object.field("entries", Int(entries.count))
            object.field("entries_digest", Hex.encode(entries.digest.bytes))
            object.field("closed_at", Timestamp(entries.closedAt))
            guard secret != nil else { return }
            object.field("rests_on", beacon?.value == nil ? "secret" : "beacon")
        }
    }
}

extension DrawBeacon {
    fileprivate func writeBeacon(to draw: inout JSONObjectWriter) {
        draw.object("beacon") { object in
            object.field("chain", chain)
            object.field("round", Int(round))
            if let value { object.field("value", Hex.encode(value.bytes)) }
        }
    }
}

extension DrawFault {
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
