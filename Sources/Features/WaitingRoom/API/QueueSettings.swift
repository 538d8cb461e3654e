import HTTPProtocol
import Inventory
import Primitives

/// `PUT /events/{id}/queue`. Omitted settings stay as they are.
struct QueueSettings: RequestBody {
    private var state: QueueState?
    private var ratePerSecond: UInt32?
    /// Null means no limit.
    private var activeMax: UInt32??
    private var sessionSeconds: UInt32?
    private var hasDraw: Bool?
    private var beacon: BeaconFields?
    private var value: Digest256?

    init() {}

    mutating func visitFields(_ fields: inout some FieldVisitor) {
        fields.optional("state", &state, .state.saying("Required for a new waiting room."))
        fields.optional("rate_per_second", &ratePerSecond, IntegerKind(SetQueue.ratesPerSecond))
        fields.settable(
            "active_max", &activeMax, IntegerKind(1...SetQueue.activeCounts.upperBound))
        fields.optional("session_seconds", &sessionSeconds, IntegerKind(SetQueue.sessionLengths))
        fields.optional("draw", &hasDraw, .flag)
        fields.optional("beacon", &beacon, .object(BeaconFields(), .beaconSettings))
        fields.optional(
            "value", &value,
            BeaconValueKind().saying("The beacon's value, once the lobby is closed."))
    }

    var synonyms: Synonyms {
        [
            ("state", ["status"]),
            (
                "active_max",
                ["limit", "capacity", "max_users", "max_active_users", "max_concurrent"]
            ),
            ("session_seconds", ["ttl", "session_ttl", "turn"]),
            ("draw", ["lottery", "shuffle"]),
        ]
    }

    func check() throws(Problem) {
        guard state == nil, ratePerSecond == nil, activeMax == nil, sessionSeconds == nil,
            hasDraw == nil, beacon == nil, value == nil
        else { return }
        throw .invalid("state", "is missing")
    }

    func command(at event: EventID, _ secret: Digest256) -> SetQueue {
        SetQueue(
            event: event, state: state, ratePerSecond: ratePerSecond,
            activeMax: activeMax.map { $0 ?? 0 }, sessionSeconds: sessionSeconds,
            hasDraw: hasDraw ?? (beacon?.named == nil ? nil : true), secret: secret,
            beacon: beacon?.named, beaconValue: value ?? beacon?.value)
    }
}

/// `"beacon": {"chain", "round"}`. The value is sent later, either in this object or beside it.
private struct BeaconFields: RequestBody {
    var chain: String?
    var round: Int64?
    var value: Digest256?

    mutating func visitFields(_ fields: inout some FieldVisitor) {
        fields.optional("chain", &chain, .id)
        fields.optional("round", &round, IntegerKind(1...Int64.max))
        fields.optional("value", &value, BeaconValueKind())
    }

    func check() throws(Problem) {
        if value != nil, chain == nil, round == nil { return }
        if chain == nil { throw .invalid("beacon.chain", "is missing") }
        if round == nil { throw .invalid("beacon.round", "is missing") }
    }

    var named: DrawBeacon? {
        guard let chain, let round else { return nil }
        return DrawBeacon(chain: chain, round: UInt64(round))
    }
}

extension FieldKind where Self == ChoiceKind<QueueState> {
    fileprivate static var state: Self {
        .choice(
            [("open", .open), ("paused", .paused), ("off", .off)], "must be open, paused or off")
    }
}

/// A beacon's value in the form that drand publishes.
private struct BeaconValueKind: FieldKind {
    var remark: StaticString?
    var schema: Schema {
        Schema("string").with("pattern", .string("^[0-9A-Fa-f]{64}$"))
            .such(as: "9f02c1d5e8a34b7690fe12ab34cd56ef7890a1b2c3d4e5f60718293a4b5c6d7e")
    }

    func read(_ body: inout BodyReader) throws(JSONError) -> Digest256 {
        let text = try body.json.string()
        if let value = Hex.decode(text.lowercased().utf8).flatMap({ Digest256($0) }) {
            return value
        }
        body.note(.invalid("beacon.value", "must be 64 hexadecimal digits"))
        return .zero
    }
}

extension NamedSchema {
    static let queueSettings = NamedSchema(
        "QueueSettings",
        examples: [
            ("open", #"{"state": "open", "rate_per_second": 50, "active_max": 2000}"#),
            (
                "draw",
                #"""
                {"state": "open", "draw": true, "beacon":
                 {"chain": "drand-quicknet", "round": 34800000}}
                """#
            ),
        ]
    ) { _ in QueueSettings().schema.with("minProperties", .integer(1)) }

    static let beaconSettings = NamedSchema("BeaconSettings") { _ in
        BeaconFields().schema.requiring("chain").requiring("round")
    }
    static let newTicket = NamedSchema(
        "TicketRequest", examples: [("join", #"{"user_id": "u-1"}"#)]
    ) { _ in UserBody().schema }
}
