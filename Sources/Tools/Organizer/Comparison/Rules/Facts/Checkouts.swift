import CommandSupport

/// How a shop reports its charges. Only this seller sees the refunds that become due.
struct Checkout: Hashable {
    let seller: Seller
    let method: String
}

/// Finds a charge's seller and method, which no export shows, from the shop's other payments.
///
/// The best evidence is a payment whose charge is in the export. The next best has a reference that
/// begins alike, such as with `pi_`. The event's own payments count before its organization's. For
/// an organization's first sale, the evidence is a shop that sells for other organizers too.
struct Checkouts {
    private enum Scope: Hashable {
        case event(String)
        case organization(String?)
        /// All payments of keys without an organization.
        case sharedShops
    }

    private let books: ClusterBooks
    /// How often each was used, by the beginning of the reference. The beginning is nil for the
    /// charges in the export.
    private var counts: [Scope: [String?: [Checkout: Int]]] = [:]

    init(_ comparison: Comparison) {
        books = comparison.books
        func count(_ event: String?, _ reference: String?, _ key: Seller?, _ way: PaymentMethod?) {
            guard let event, let reference, let key, let way, key.name != RepairLock.keyName,
                way != .cash, way != .imported
            else { return }
            let kind = comparison.charges[reference] == nil ? Self.beginning(of: reference) : nil
            let checkout = Checkout(seller: key, method: way.description)
            for scope in scopes(of: event) + (key.organization == nil ? [.sharedShops] : []) {
                counts[scope, default: [:]][kind, default: [:]][checkout, default: 0] += 1
            }
        }
        for paid in books.paymentsByOrder.values.joined() where paid.isExternal {
            count(books.orders[paid.order]?.event, paid.reference, paid.seller, paid.method)
        }
        for history in comparison.histories.values {
            let (order, seller) = (history.booking.order, history.record.seller)
            count(order.event, order.payment?.reference, seller, order.payment?.method)
        }
    }

    /// Without evidence, the key is the organization's `seller`, or else that of `new-cluster`, and
    /// Stripe's method is the example shop's.
    func checkout(of charge: Charge, in event: String) -> Checkout {
        let own = Seller(name: "seller", organization: organization(of: event))
        let hasOwn = own.organization != nil && books.lock.owners.contains(own)
        let kinds = [nil, Self.beginning(of: charge.reference)]
        let evidence =
            kinds.flatMap { kind in scopes(of: event).compactMap { counts[$0]?[kind] } }
            // Another shop may use the same provider, so a similar reference doesn't beat that key.
            + (hasOwn ? [nil] : kinds).compactMap { counts[.sharedShops]?[$0] }
        let best = evidence.first?.max {
            ($0.value, $0.key.seller.name, $0.key.seller.organization ?? "", $0.key.method)
                < ($1.value, $1.key.seller.name, $1.key.seller.organization ?? "", $1.key.method)
        }
        let usual = hasOwn ? own : Seller(name: own.name, organization: nil)
        let method = charge.reference.hasPrefix("pi_") ? "stripe" : "card"
        return best?.key ?? Checkout(seller: usual, method: method)
    }

    private func scopes(of event: String) -> [Scope] {
        [.event(event), .organization(organization(of: event))]
    }

    private func organization(of event: String) -> String? {
        books.log(of: event).first?.organization
    }

    private static func beginning(of reference: String) -> String {
        String(reference[..<(reference.firstIndex(of: "_") ?? reference.startIndex)])
    }
}
