import HTTPProtocol
import Inventory
import Primitives

// Reads an event's `ticket_types`, such as adult and child, each with its own prices.

/// One type: `{"id", "name", "prices"?, "sellers_only"?}`.
private struct TicketTypeBody: RequestBody {
    static let idBytesMax = 32

    var id = ""
    var name = ""
    var prices: [SectionPrice]?
    var isForSellers: Bool??

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("id", &id, .text(.text(bytesMax: Self.idBytesMax)))
        fields.required("name", &name, .name)
        fields.nullable("prices", &prices, PricesKind(mayBeEmpty: true))
        fields.removable("sellers_only", &isForSellers, .flag)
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
    /// The ids of the types with `sellers_only` set to true, and of those where it is false or
    /// `null`. A type that omits the field is in neither list, so a change to the event leaves its
    /// flag as it is.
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
            body.reject(.unprocessable(field, "must have at most \(TicketType.countMax) types"))
            return TicketTypeList()
        }
        for (index, type) in sent.enumerated() {
            if !type.hasValidID {
                let rule = "must be 1 to \(TicketTypeBody.idBytesMax) of A-Z, a-z, 0-9, _, - and ."
                body.reject(.invalid("\(field)[\(index)].id", rule))
            } else if sent[..<index].contains(where: { $0.id == type.id }) {
                body.reject(.unprocessable("\(field)[\(index)].id", "repeats an earlier id"))
            }
        }
        func ids(forSellers isForSellers: Bool) -> [String]? {
            let ids = sent.filter { $0.isForSellers.map { $0 ?? false } == isForSellers }.map(\.id)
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
    static let ticketType = NamedSchema("TicketType") { _ in TicketTypeBody().sharedSchema }
}
