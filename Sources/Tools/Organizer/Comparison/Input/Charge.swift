import CommandSupport
import HTTPProtocol
import Primitives

/// Money that a payment provider has taken, as its dashboard exports it.
struct Charge {
    /// What the export says about the charge's dispute.
    enum DisputeOutcome {
        /// The export can't show disputes.
        case notShown
        /// There is no dispute, it is still open, or the export shows only the money that it took.
        case undecided
        case won, lost
        /// Stripe has either blocked the dispute or refunded the buyer, and doesn't export which.
        case prevented
    }

    /// What a shop's own checkout has written on a charge: Stripe's metadata, or further columns of
    /// our own format. Only the repair reads it.
    struct Purchase: Equatable {
        /// The reference that the shop reports, which at Stripe is the PaymentIntent's id.
        let reference: String
        /// A basket has several.
        let payments: [String]
        let event, user: String?
        /// A JSON array. The example shop of 0.7.0 has written the ids with spaces between them.
        let seats: String?
        /// Whether the money has yet to arrive, as that of a direct debit.
        var isUnderWay = false
        /// Whether there is or was a dispute, whatever its outcome.
        var isDisputed = false

        /// Nil if the charge names neither a payment nor seats.
        /// - Parameter keys: the names of the fields. A basket names its payments in this way.
        init?(reference: String, keys: [String] = [], field: (String) -> String?) {
            self.reference = reference
            payments = ([field("payment_id")].compactMap(\.self) + keys)
                .filter { $0.hasPrefix("pay_") && ($0 == field("payment_id") || field($0) != nil) }
            (event, user, seats) = (field("event_id"), field("user_id"), field("seat_ids"))
            if payments.isEmpty, seats == nil { return nil }
        }

        /// Nil unless the text names seats of the hall, in exactly one way.
        func seats(in hall: Set<String>) -> [String]? {
            guard let seats else { return nil }
            if case .array(let list)? = try? JSONValue(parsing: Array(seats.utf8)) {
                let ids = list.compactMap(\.text).filter(hall.contains)
                return !ids.isEmpty && Set(ids).count == list.count ? ids : nil
            }
            let words = seats.split(separator: " ")
            guard words.count <= Self.wordsMax else { return nil }
            // The ways to read the first words, of which two are enough to give up.
            var readings: [[[String]]] = [[[]]]
            for end in words.indices {
                let found = (0...end).flatMap { start -> [[String]] in
                    guard !readings[start].isEmpty else { return [] }
                    let seat = words[start...end].joined(separator: " ")
                    return hall.contains(seat) ? readings[start].map { $0 + [seat] } : []
                }
                readings.append(Array(found.prefix(2)))
            }
            return !words.isEmpty && readings[words.count].count == 1
                ? readings[words.count][0] : nil
        }

        private static let wordsMax = 500
    }

    /// The provider's id.
    var id: String
    /// Every id that the cluster may know the payment by: Holdfast's own, and the provider's.
    var names: [String]
    var amount: Int64
    var refunded: Int64
    var currency: Currency
    /// Whether a Holdfast cluster certainly created the charge.
    var isOurs = true
    /// Whether the charge was made by a provider that the shop calls itself, without Holdfast. The
    /// cluster then has `id` as the payment's reference.
    var isOwn = false
    /// Only the export of the shop's own provider lists the refunds one by one.
    var refunds: [(reference: String, amount: Int64)] = []
    /// The time and the payer's email address, if the export has them. They are only printed.
    var paidAt, payer: String?
    /// What lost disputes have taken. The shop's own list has them among the refunds instead.
    var chargedBack: Int64 = 0
    var dispute = DisputeOutcome.undecided
    /// If there are any, the charge can't be compared.
    var unknownStatuses: [UnknownStatus] = []
    var purchase: Purchase?

    /// The reference that a payment for this charge gets.
    var reference: String { purchase?.reference ?? id }
    var net: Int64 { amount &- refunded &- chargedBack }

    func money(_ amount: Int64) -> String { "\(currency.text(amount)) \(currency.code)" }

    mutating func add(_ purchase: Purchase?) {
        self.purchase = purchase
        names += purchase?.payments ?? []
    }

    /// Adds a purchase from Stripe's metadata, unless it is another shop's in the same account.
    mutating func add(fromStripe purchase: Purchase?) {
        guard !isOurs,
            purchase?.payments.isEmpty == false || purchase?.event?.hasPrefix("evt_") == true
        else { return }
        isOurs = true
        add(purchase)
    }

    /// Whether the reference names another charge of this provider, as `pi_1` does for `pi_2`. A
    /// second charge has the first one's payment id as its metadata, so that id proves nothing.
    func isOtherCharge(than reference: String?) -> Bool {
        guard let reference, !names.contains(reference), let end = reference.firstIndex(of: "_")
        else { return false }
        return names.contains { $0.hasPrefix(reference[...end]) }
    }
}
