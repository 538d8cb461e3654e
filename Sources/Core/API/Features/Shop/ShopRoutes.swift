import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The routes for an organization's shop profile: the name, contact, terms and colours that its
    /// buyers see on the pages.
    static let shop = RouteGroup(
        routes: [
            Route(
                .setShop, .put, "/shop", for: .organizer, "Set what buyers see of the seller",
                body: .json(.shopRequest), answers: [.json(.ok, .shop)], refusals: [.limitExceeded]
            ) { request, _ throws(Problem) in
                var body = try request.body(ShopBody())
                // In the command, an empty organization means that the API key has none. An empty
                // language means that the request has removed it with `null`.
                body.shop.organization = request.incoming.organization ?? ""
                body.shop.requiresEmail = body.requiresEmail ?? false
                body.shop.language = body.language.map { $0 ?? "" }
                return .write(.setShop(body.shop))
            },
            Route(
                .readShop, .get, "/shop", for: .buyer, also: [.singleEventCallers, .openReads],
                "Read the seller's name, terms and contact", [.read, .hasETag],
                query: [DescribedParameter("event_id", .id(EventID.self))],
                answers: [.json(.ok, .shop)], refusals: [.notFound]
            ) { request, _ throws(Problem) in
                let query = try request.query()
                let named = try query.text("event_id")
                let event = named.flatMap { EventID($0) }
                if named != nil, event == nil { throw Problem(.event) }
                try request.configuration.requireOwnGroup(event?.group)
                return try request.read(.feature(.shop(event)), query)
            },
        ],
        documents: [.shopRequest, .shop],
        problem: { refusal, _ in
            guard case .feature(.tooManyShops) = refusal else { return nil }
            return Problem(.limitExceeded, "A cluster can have at most \(Keyring.countMax) shops.")
        },
        response: { answer, rendering in
            guard case .outcome(.feature(.shop(let shop))) = answer else { return nil }
            let cacheControl = rendering.configuration.cacheControl("max-age=30")
            guard rendering.incoming.endpoint == .readShop else {
                return rendering.incoming.json(.ok, .shop, shop)
            }
            return rendering.conditional(
                EntityTag(Hex.encode(shop.digest)), revision: nil, cacheControl: cacheControl
            ) { .json(.shop, shop) }
        })
}

/// `PUT /shop`
private struct ShopBody: RequestBody {
    var shop = Shop.blank
    var requiresEmail: Bool?
    var language: String??

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.nullable("name", &shop.name, .lines(bytesMax: FieldRule.nameBytesMax))
        fields.nullable("contact", &shop.contact, .address)
        fields.nullable("terms_url", &shop.termsURL, .link)
        fields.nullable("privacy_url", &shop.privacyURL, .link)
        fields.nullable("price_note", &shop.priceNote, .lines(bytesMax: FieldRule.nameBytesMax))
        fields.nullable("logo_url", &shop.logoURL, .link)
        fields.nullable("color", &shop.color, .color)
        fields.nullable("email_required", &requiresEmail, .flag)
        fields.removable("language", &language, LanguageKind(name: "language"))
    }
}

extension NamedSchema {
    fileprivate static let shopRequest = NamedSchema(
        "ShopRequest",
        examples: [
            ("theatre", ##"{"name": "Globe", "color": "#7a1f2b", "terms_url": "/terms.html"}"##)
        ]
    ) { _ in ShopBody().schema }

    fileprivate static let shop = ResponseBody<Shop>("Shop") { shop, fields in
        fields.nullable("name", shop?.name)
        fields.nullable("contact", shop?.contact)
        fields.nullable("terms_url", shop?.termsURL)
        fields.nullable("privacy_url", shop?.privacyURL)
        fields.nullable("price_note", shop?.priceNote)
        fields.nullable("logo_url", shop?.logoURL)
        fields.nullable("color", shop?.color)
        fields.always("email_required", shop?.requiresEmail)
        fields.optional("language", shop?.language)
    }
}
