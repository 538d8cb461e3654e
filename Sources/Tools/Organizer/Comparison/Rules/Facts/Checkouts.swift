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
    private let books: ClusterBooks
    /// The issued keys, and the sellers in the shop's records. Nil if the keys can't be listed.
    private let knownSellers: Set<Seller>?
    /// How often each was used, by event or organization, and by the beginning of the reference.
    /// The beginning is nil for the charges in the export.
    private var counts: [[String?]: [Checkout: Int]] = [:]

    init(_ comparison: Comparison) {
        books = comparison.books
        knownSellers = books.lock.owners?.union(
            comparison.histories.values.compactMap(\.record.seller))
        func count(_ event: String?, _ reference: String?, _ name: String?, _ way: PaymentMethod?) {
            guard let event, let reference, let name, let way, name != RepairLock.keyName,
                way != .cash, way != .imported
            else { return }
            let kind = comparison.charges[reference] == nil ? Self.beginning(of: reference) : nil
            let checkout = Checkout(seller: seller(name, in: event), method: way.description)
            for scope in [event, organization(of: event)] {
                counts[[scope, kind], default: [:]][checkout, default: 0] += 1
            }
        }
        for paid in books.paymentsByOrder.values.joined() where paid.isExternal {
            count(books.orders[paid.order]?.event, paid.reference, paid.seller, paid.method)
        }
        for history in comparison.histories.values {
            let (order, name) = (history.booking.order, history.record.seller?.name)
            count(order.event, order.payment?.reference, name, order.payment?.method)
        }
    }

    /// Without evidence, the key is that of `new-cluster`, and Stripe's method the example shop's.
    func checkout(of charge: Charge, in event: String) -> Checkout {
        let usual = seller("seller", in: event)
        let keys = [nil, Self.beginning(of: charge.reference)].flatMap { kind in
            [[event, kind], [organization(of: event), kind]]
        }
        let best = keys.compactMap { counts[$0] }.first?.max {
            ($0.value, $0.key.seller.name, $0.key.method)
                < ($1.value, $1.key.seller.name, $1.key.method)
        }
        let method = charge.reference.hasPrefix("pi_") ? "stripe" : "card"
        return best?.key ?? Checkout(seller: usual, method: method)
    }

    /// A payment shows only its key's name. That key is of the event's organization, or else it has
    /// none, as when one shop sells for several organizers.
    private func seller(_ name: String, in event: String) -> Seller {
        let own = Seller(name: name, organization: organization(of: event))
        return knownSellers?.contains(own) == false ? Seller(name: name, organization: nil) : own
    }

    private func organization(of event: String) -> String? {
        books.log(of: event).first?.organization
    }

    private static func beginning(of reference: String) -> String {
        String(reference[..<(reference.firstIndex(of: "_") ?? reference.startIndex)])
    }
}
