import HTTPProtocol
import Inventory
import Primitives

/// The body of `PUT /events/{id}/queue`, which sets up an event's waiting room. Omitted settings
/// stay as they are.
struct QueueSettings: RequestBody {
    private var state: QueueState?
    private var ratePerSecond: UInt32?
    /// The most buyers who are admitted at the same time. `null` means no limit.
    private var activeMax: UInt32??
    private var sessionSeconds: UInt32?
    private var hasDraw: Bool?
    private var allowsRejoin: Bool?
    private var beacon = BeaconSettings()

    init() {}

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.optional("state", &state, .state)
        fields.optional("rate_per_second", &ratePerSecond, IntegerKind(SetQueue.ratesPerSecond))
        fields.removable(
            "active_max", &activeMax, IntegerKind(1...SetQueue.activeCounts.upperBound))
        fields.optional("session_seconds", &sessionSeconds, IntegerKind(SetQueue.sessionLengths))
        fields.optional("draw", &hasDraw, .flag)
        fields.optional("rejoin", &allowsRejoin, .flag)
        beacon.visit(&fields)
    }

    func check() throws(Problem) {
        try beacon.check(hasDraw: hasDraw)
        guard state == nil, ratePerSecond == nil, activeMax == nil, sessionSeconds == nil,
            hasDraw == nil, allowsRejoin == nil, beacon.named == nil, beacon.value == nil
        else { return }
        throw .invalid("state", "is missing")
    }

    /// - Parameter secret: a new random secret, which the core uses if the room needs one for a
    ///   draw.
    func command(at event: EventID, _ secret: Digest256) -> SetQueue {
        // In the command, an `activeMax` of 0 means no limit. Naming a beacon (a public source of
        // random values) implies a draw.
        SetQueue(
            event: event, state: state, ratePerSecond: ratePerSecond,
            activeMax: activeMax.map { $0 ?? 0 }, sessionSeconds: sessionSeconds,
            hasDraw: hasDraw ?? (beacon.named == nil ? nil : true), secret: secret,
            beacon: beacon.named, beaconValue: beacon.value, allowsRejoin: allowsRejoin)
    }
}

extension FieldKind where Self == ChoiceKind<QueueState> {
    fileprivate static var state: Self {
        .choice(
            [("open", .open), ("paused", .paused), ("off", .off)], "must be open, paused or off")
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

    static let newTicket = NamedSchema(
        "TicketRequest", examples: [("join", #"{"user_id": "u-1"}"#)]
    ) { _ in UserBody().schema }
}
