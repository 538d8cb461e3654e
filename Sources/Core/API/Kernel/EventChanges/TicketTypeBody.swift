import HTTPProtocol
import Inventory
import Primitives

/// `{"id", "name", "prices"?}`
private struct TicketTypeBody: RequestBody {
    static let idBytesMax = 32

    var id = ""
    var name = ""
    var prices: [SectionPrice]?
    var isForSellers: Bool??
    /// A field that was meant to keep the type from buyers, and would be ignored.
    var slip: String?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("id", &id, .text(.text(bytesMax: Self.idBytesMax)))
        fields.required("name", &name, .name)
        fields.nullable("prices", &prices, PricesKind(mayBeEmpty: true))
        fields.added { $0.settable("sellers_only", &isForSellers, .flag) }
    }

    mutating func notice(_ field: IgnoredField) throws(JSONError) {
        let meant: [JSONValue] =
            switch field.name {
            case "sellers_only": [.string("true"), .string("yes"), .integer(1)]
            case "seller_only", "sellersOnly": [.boolean(true)]
            default: []
            }
        if !meant.isEmpty, meant.contains(try field.value()) { slip = field.name }
    }

    /// Ids are ASCII, so two ids that look the same are the same.
    var hasValidID: Bool {
        1...Self.idBytesMax ~= id.utf8.count && id.utf8.allSatisfy { $0 < 0x80 }
            && id.allSatisfy { $0.isLetter || $0.isNumber || "_-.".contains($0) }
    }
}

/// An event's `ticket_types`.
struct TicketTypeList {
    var types: [TicketType] = []
    var sellersTypes, publicTypes: [String]?
}

struct TicketTypesKind: FieldKind {
    var schema: Schema { .list(of: .named(.ticketType), 0...TicketType.countMax) }

    func read(_ body: inout BodyReader) throws(JSONError) -> TicketTypeList {
        let field = body.json.path
        let sent = try ObjectsKind(
            empty: TicketTypeBody(), name: .ticketType, counts: 0...TicketType.countMax
        ).read(&body)
        guard sent.count <= TicketType.countMax else {
            body.note(.unprocessable(field, "must have at most \(TicketType.countMax) types"))
            return TicketTypeList()
        }
        for (place, type) in sent.enumerated() {
            if let slip = type.slip, body.harm == nil {
                body.harm = .invalid(
                    "\(field)[\(place)].\(slip)",
                    "would leave the type on public sale; send \"sellers_only\": true")
            }
            if !type.hasValidID {
                let rule = "must be 1 to \(TicketTypeBody.idBytesMax) of A-Z, a-z, 0-9, _, - and ."
                body.note(.invalid("\(field)[\(place)].id", rule))
            } else if sent[..<place].contains(where: { $0.id == type.id }) {
                body.note(.unprocessable("\(field)[\(place)].id", "repeats an earlier id"))
            }
        }
        func ids(forSellers mark: Bool) -> [String]? {
            let ids = sent.filter { $0.isForSellers.map { $0 ?? false } == mark }.map(\.id)
            return ids.isEmpty ? nil : ids
        }
        return TicketTypeList(
            types: sent.map {
                TicketType(id: $0.id, name: $0.name.visible, prices: $0.prices ?? [])
            },
            sellersTypes: ids(forSellers: true), publicTypes: ids(forSellers: false))
    }
}

extension NamedSchema {
    static let ticketType = NamedSchema("TicketType") { _ in TicketTypeBody().schema }
}
