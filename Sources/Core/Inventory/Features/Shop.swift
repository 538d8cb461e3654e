import Primitives

/// An organization's name, contact, legal links and branding, as buyers see them. This struct is
/// both the stored row and the command that replaces it.
package struct Shop: Hashable, Sendable {
    /// Empty for the cluster's own shop.
    package var organization: String
    package var name, contact, termsURL, privacyURL, priceNote, logoURL, color: String?
    package var requiresEmail = false
    /// The language of mail to ticket holders who have none of their own. In a command, an empty
    /// text removes it. Nil keeps it, because commands from older versions lack this field.
    package var language: String?

    package init(of organization: String?) { self.organization = organization ?? "" }

    /// A hash of all fields. It differs if any byte does.
    package var digest: UInt64 { fieldsDigest &+ addedFieldsHash }

    /// Lists the added fields (see `AddedFields.swift`), for both the command and the row.
    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added(1, "language", &language, since: .v11)
    }
}

/// The shops of all organizations.
struct Shops: Sendable {
    /// By the UTF-8 bytes of their organization, because Swift's `==` treats some different names
    /// as equal.
    private var rows: [[UInt8]: Shop] = [:]
    /// The sum of the rows' digests.
    private(set) var digest: UInt64 = 0

    init(_ shops: [Shop] = []) {
        for shop in shops { put(shop) }
    }

    subscript(organization: String) -> Shop? { rows[Array(organization.utf8)] }

    /// The row that the command would store, with its `language` kept or removed.
    func row(after command: Shop) -> Shop {
        var row = command
        let language = command.language ?? self[command.organization]?.language
        row.language = language == "" ? nil : language
        return row
    }

    /// The command's answer if it changes nothing.
    func dryRun(_ shop: Shop) -> Outcome? {
        guard let former = self[shop.organization] else {
            // Each organization has at least one API key, so the limit for keys is enough for shops
            // too.
            return rows.count < Keyring.countMax ? nil : .refused(.feature(.tooManyShops))
        }
        return former.digest == shop.digest ? .feature(.shop(shop)) : nil
    }

    mutating func put(_ shop: Shop) {
        let former = rows.updateValue(shop, forKey: Array(shop.organization.utf8))
        digest &+= shop.digest &- (former?.digest ?? 0)
    }
}

extension [Shop] {
    /// Applies the changes to these in-memory rows, as SQLite's table would.
    mutating func applyShops(_ changes: [Shop]) {
        for shop in changes {
            removeAll { $0.organization.hasSameUTF8(as: shop.organization) }
            append(shop)
        }
        sort { $0.organization.utf8.lexicographicallyPrecedes($1.organization.utf8) }
    }
}

extension Inventory {
    /// Empty until the organization has set it.
    package func shop(of organization: String?) -> Shop {
        system.features.shops[organization ?? ""] ?? Shop(of: organization)
    }
}
