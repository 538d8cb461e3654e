import HTTPProtocol
import Inventory
import NodeCore
import Primitives

/// The object `pick` of a hold or a wish, which asks the cluster to choose the best seats. For
/// example, `{"quantity": 2, "price_max": 6000}` asks for two adjacent seats of at most 6000 each.
struct PickBody: RequestBody {
    let seatsMax: Int
    private var quantity: UInt32 = 0
    private(set) var sections: [String]?
    private var priceMax: Int64?
    private(set) var priceMin: Int64?
    private(set) var category: String?
    private var isTogether: Bool?
    private var accessible: AccessibleKind.Value?

    init(seatsMax: Int) { self.seatsMax = seatsMax }

    var pick: SeatPick {
        SeatPick(
            quantity: quantity, priceMin: priceMin ?? 0, priceMax: priceMax,
            isTogether: isTogether ?? true, isAccessible: accessible?.isAny ?? false,
            accessibleCount: accessible?.count)
    }

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("quantity", &quantity, IntegerKind(1...UInt32(seatsMax)))
        fields.optional("sections", &sections, SectionsKind())
        fields.nullable("price_max", &priceMax, PriceKind())
        fields.nullable("price_min", &priceMin, PriceKind())
        fields.nullable("category", &category, .name)
        fields.optional("together", &isTogether, .flag)
        fields.optional("accessible", &accessible, AccessibleKind(seatsMax: seatsMax))
    }

    func check() throws(Problem) {
        if priceMin ?? 0 > priceMax ?? .max {
            throw .unprocessable("pick.price_min", "must not be more than price_max")
        }
        guard accessible?.count ?? 0 > quantity else { return }
        throw .unprocessable("pick.accessible", "must not be more than quantity")
    }
}

/// The value of `accessible`: a flag, or a number of accessible seats. 0 is the same as `false`.
private struct AccessibleKind: FieldKind {
    let seatsMax: Int
    var schema: Schema { .either([.flag, .integer(0...seatsMax)]) }

    func read(_ body: inout BodyReader) throws(JSONError) -> (isAny: Bool, count: UInt32?) {
        var ahead = body.json
        if (try? ahead.boolean()) != nil { return (try body.json.boolean(), nil) }
        let count = UInt32(try body.json.integer(in: 0...Int64(seatsMax)))
        return (false, count == 0 ? nil : count)
    }
}

private struct SectionsKind: FieldKind {
    var schema: Schema { .list(of: .string) }

    func read(_ body: inout BodyReader) throws(JSONError) -> [String] {
        var sections: [String]?
        try body.json.read(into: &sections, countMax: Layout.sectionCountMax)
        return sections ?? []
    }
}

struct PriceKind: FieldKind {
    var schema: Schema { .price }

    func read(_ body: inout BodyReader) throws(JSONError) -> Int64 {
        try body.json.integer(in: 0...SectionPrice.amountMax)
    }
}
