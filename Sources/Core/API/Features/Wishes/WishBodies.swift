import HTTPProtocol
import Inventory
import Primitives

// The request bodies for wishes. A wish is a buyer's standing request for seats, which gets a hold
// (an offer) once matching seats are free. A waiting list serves wishes in the order of arrival. A
// ballot (`"order": "lot"`) serves them in the order of a random draw.

/// `PUT /events/{id}/wishes`. Omitted settings stay as they are.
struct WishSettings: RequestBody {
    private var state: WishListState?
    private var order: WishOrder?
    private var offerSeconds: UInt32?
    private var beacon = BeaconSettings()

    mutating func visitFields(_ fields: inout BodyReader) {
        let states = WishListState.allCases.map { ($0.rawValue, $0) }
        fields.optional("state", &state, .choice(states, "must be open, closed or off"))
        fields.optional(
            "order", &order,
            .choice([("arrival", WishOrder.arrival), ("lot", .lot)], "must be arrival or lot"))
        fields.optional("offer_seconds", &offerSeconds, IntegerKind(SetWishes.offerLengths))
        beacon.visit(&fields)
    }

    func check() throws(Problem) {
        try beacon.check(hasDraw: order.map { $0 == .lot })
        guard state == nil, order == nil, offerSeconds == nil, beacon.named == nil,
            beacon.value == nil
        else { return }
        throw .invalid("state", "is missing")
    }

    /// - Parameter secret: a new random secret, which the core uses if a ballot needs one for its
    ///   draw.
    func command(at event: EventID, _ secret: Digest256) -> SetWishes {
        // Naming a beacon (a public source of random values) implies a ballot.
        SetWishes(
            event: event, state: state, order: order ?? (beacon.named == nil ? nil : .lot),
            offerSeconds: offerSeconds, secret: secret, beacon: beacon.named,
            beaconValue: beacon.value)
    }
}

/// `POST /events/{id}/wishes`
struct WishBody: RequestBody {
    @SharedText private var user = ""
    private var pick: PickBody
    private var validUntil: WallTime?
    private var annotations = AnnotationFields()

    init(seatsMax: Int) { pick = PickBody(seatsMax: seatsMax) }

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.userID(&_user)
        let blank = PickBody(seatsMax: pick.seatsMax)
        fields.required("pick", &pick, .object(blank, .pick))
        fields.nullable("valid_until", &validUntil, .time)
        annotations.visitHolder(&fields)
    }

    func check() throws(Problem) {
        guard pick.priceMin == nil else { throw .invalid("pick.price_min", "is only for holds") }
        guard pick.category == nil else { throw .invalid("pick.category", "is only for holds") }
        guard pick.sections?.count ?? 0 > MakeWish.sectionsMax else { return }
        throw Problem(
            .limitExceeded, field: "pick.sections", "exceeds the limit of \(MakeWish.sectionsMax)")
    }

    func command(at event: EventID, bits: UInt128) -> MakeWish {
        var wish = MakeWish(
            event: event, user: user, pick: pick.pick, validUntil: validUntil, randomBits: bits)
        wish.sectionNames = pick.sections ?? []
        wish.holder = annotations.additions?.holder
        return wish
    }
}

extension NamedSchema {
    static let wishSettings = NamedSchema(
        "WishSettings",
        examples: [
            ("waiting list", #"{"state": "open", "order": "arrival", "offer_seconds": 900}"#)
        ]
    ) { _ in WishSettings().schema.with("minProperties", .integer(1)) }

    static let newWish = NamedSchema(
        "WishRequest",
        examples: [("four", #"{"user_id": "u-1", "pick": {"quantity": 4, "price_max": 6000}}"#)]
    ) { WishBody(seatsMax: $0.seatsPerRequestMax).schema }
}
