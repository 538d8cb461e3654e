import HTTPProtocol
import Inventory
import Primitives

// Reads and shows an event's `price_categories`, which give sets of its seats names and colours.

/// One category: `{"id"?, "name", "color"?, "seats"?, "price"?}`.
private struct PriceCategoryBody: RequestBody {
    private var id: String?
    private var sent = SeatCategory.blank

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.nullable("id", &id, .name)
        fields.required("name", &sent.name, .name)
        fields.optional("price", &sent.price, PriceKind())
        fields.nullable("color", &sent.color, .string)
        fields.nullable("seats", &sent.seats, SeatKeysKind())
    }

    var category: SeatCategory {
        SeatCategory(
            id: id?.visible, name: sent.name.visible, color: sent.color, seats: sent.seats,
            price: sent.price)
    }

    /// The first field that is wrong beside the earlier categories.
    func problem(after earlier: [SeatCategory], in path: String) -> Problem? {
        let own = category
        if let color = own.color?.lowercased().utf8,
            color.first != UInt8(ascii: "#") || Hex.decode(color.dropFirst())?.count != 3
        {
            return .invalid("\(path).color", "must be a color such as #7a0a8c")
        }
        if own.seats == nil, own.price == nil {
            return .invalid("\(path).price", "is required if the category has no seats")
        }
        // Categories without seats take those with their price, so they would share them.
        let sharesSeats = earlier.contains { $0.seats ?? own.seats == nil && $0.price == own.price }
        let repeated = [
            ("price", sharesSeats),
            ("name", earlier.contains { $0.name.normalized == own.name.normalized }),
            ("id", earlier.contains { $0.id.normalized == own.id.normalized }),
        ]
        return repeated.first(where: \.1).map {
            .unprocessable("\(path).\($0.0)", "repeats an earlier one")
        }
    }
}

private struct SeatKeysKind: FieldKind {
    var schema: Schema { .list(of: .string) }

    func read(_ body: inout BodyReader) throws(JSONError) -> [String] {
        var keys: [String]?
        try body.json.read(into: &keys, countMax: Layout.seatCountMax)
        return keys ?? []
    }
}

struct PriceCategoriesKind: FieldKind {
    var schema: Schema { .list(of: .named(.priceCategory), 0...SeatCategory.countMax) }

    func read(_ body: inout BodyReader) throws(JSONError) -> [SeatCategory] {
        let field = body.json.path
        let sent = try ObjectsKind(
            empty: PriceCategoryBody(), name: .priceCategory, counts: 0...SeatCategory.countMax
        ).read(&body)
        guard sent.count <= SeatCategory.countMax else {
            body.reject(.unprocessable(field, "must have at most \(SeatCategory.countMax) items"))
            return []
        }
        var categories: [SeatCategory] = []
        for (index, element) in sent.enumerated() {
            if let problem = element.problem(after: categories, in: "\(field)[\(index)]") {
                body.reject(problem)
            }
            categories.append(element.category)
        }
        return categories
    }
}

extension [SeatCategory] {
    /// Whether a category has a field that level 15 lacks.
    var haveSeats: Bool { contains { $0.seats != nil || $0.id != $0.name } }
}

extension NamedSchema {
    /// Answers share this schema, and generated clients rely on their `price`.
    static let priceCategory = NamedSchema("PriceCategory") { _ in
        PriceCategoryBody().sharedSchema.requiring(only: ["name", "price"])
    }

    static let shownCategory = ResponseBody<SeatCategory>(priceCategory.name) { category, fields in
        fields.optional("id", category?.id)
        fields.always("name", category?.name)
        fields.always("price", category.map { $0.price ?? 0 })
        fields.optional("color", category?.color)
        fields.optional("seats", category?.seats)
    }
}

extension CategoryError {
    var problem: Problem {
        switch self {
        case .seats(.repeated(let key)):
            .unprocessable("price_categories", "name \(key) twice")
        case .seats(.standingPlace(let key)):
            .unprocessable("price_categories", "name the standing places \(key); use their section")
        case .seats(let reason): reason.problem(in: "price_categories.seats")
        case .otherPrice(let index, let lowest):
            .unprocessable(
                "price_categories[\(index)].price",
                "differs from its seats' lowest price, \(lowest); to change that, use "
                    + "category_prices")
        case .tooManyIDs:
            .unprocessable(
                "price_categories",
                "would give the event more than \(SeatCategory.idCountMax) ids in its life")
        case .unknownID(let id):
            .unprocessable("category_prices.\(id)", "is not a category of this event")
        case .pricedByType(let id):
            .unprocessable(
                "category_prices.\(id)",
                "would have no effect, because the default ticket type has its own prices for "
                    + "these seats")
        }
    }
}
