import CommandSupport

/// How a shop reports its charges. Only this seller sees the refunds that become due.
struct Checkout: Hashable {
    let seller: Seller
    let method: String
}

/// Finds a charge's seller and method, which no export shows, from the shop's other payments.
///
/// The best evidence is a payment whose charge is in the export. The next best has a reference that
/// begins alike, such as with `pi_`. The event's own payments count before its organization's.
struct Checkouts {
    private enum Scope: Hashable {
        case event(String)
        case organization(String?)
        /// What keys without an organization have taken for organizations' events.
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
            let isShared = key.organization == nil && organization(of: event) != nil
            for scope in scopes(of: event) + (isShared ? [.sharedShops] : []) {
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
        let kinds = [nil, Self.beginning(of: charge.reference)]
        let evidence = kinds.flatMap { kind in scopes(of: event).compactMap { counts[$0]?[kind] } }
        if let best = evidence.first.flatMap(Self.mostUsed) { return best }

        var seller = Seller(name: "seller", organization: nil)
        if let organization = organization(of: event) {
            let ownKeys = books.lock.sellers.filter { $0.organization == organization }
            let shared = kinds.compactMap { counts[.sharedShops]?[$0] }
            // A wrong guess would show the refund to a stranger's shop, so it must be the only one.
            if ownKeys.isEmpty, Set(shared.flatMap(\.keys).map(\.seller)).count == 1,
                let only = shared.first.flatMap(Self.mostUsed)
            {
                return only
            }
            seller = ownKeys.first { $0.name == seller.name } ?? seller
        }
        let method = charge.reference.hasPrefix("pi_") ? "stripe" : "card"
        return Checkout(seller: seller, method: method)
    }

    private static func mostUsed(_ counts: [Checkout: Int]) -> Checkout? {
        counts.max {
            ($0.value, $0.key.seller.name, $0.key.seller.organization ?? "", $0.key.method)
                < ($1.value, $1.key.seller.name, $1.key.seller.organization ?? "", $1.key.method)
        }?.key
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
