import HTTPProtocol
import Inventory
import Primitives

// Reads and shows an event's `price_categories`, which give its prices names and colours.

/// One category: `{"name", "price", "color"?}`.
private struct PriceCategoryBody: RequestBody {
    var category = PriceCategory.blank

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("name", &category.name, .name)
        fields.required("price", &category.price, PriceKind())
        fields.nullable("color", &category.color, .string)
    }

    var hasValidColor: Bool {
        guard let color = category.color?.lowercased().utf8 else { return true }
        return color.first == UInt8(ascii: "#") && Hex.decode(color.dropFirst())?.count == 3
    }
}

struct PriceCategoriesKind: FieldKind {
    var schema: Schema { .list(of: .named(.priceCategory), 0...PriceCategory.countMax) }

    func read(_ body: inout BodyReader) throws(JSONError) -> [PriceCategory] {
        let field = body.json.path
        let sent = try ObjectsKind(
            empty: PriceCategoryBody(), name: .priceCategory, counts: 0...PriceCategory.countMax
        ).read(&body)
        guard sent.count <= PriceCategory.countMax else {
            body.reject(.unprocessable(field, "must have at most \(PriceCategory.countMax) items"))
            return []
        }
        var categories: [PriceCategory] = []
        for (index, element) in sent.enumerated() {
            var category = element.category
            category.name = category.name.visible
            if !element.hasValidColor {
                body.reject(.invalid("\(field)[\(index)].color", "must be a color such as #7a0a8c"))
            } else if let other = categories.first(where: category.clashes) {
                let name = other.price == category.price ? "price" : "name"
                body.reject(.unprocessable("\(field)[\(index)].\(name)", "repeats an earlier one"))
            }
            categories.append(category)
        }
        return categories
    }
}

extension NamedSchema {
    static let priceCategory = NamedSchema("PriceCategory") { _ in PriceCategoryBody().sharedSchema
    }

    static let shownCategory = ResponseBody<PriceCategory>(priceCategory.name) { category, fields in
        fields.always("name", category?.name)
        fields.always("price", category?.price)
        fields.optional("color", category?.color)
    }
}
