import CommandSupport
import Inventory
import Primitives

import struct SystemIO.LocalTime

/// Everything that the mail daemon has read from the cluster to write one letter. `FactsReader`
/// collects the facts for a job (a letter that is due), and `LetterWriter` turns them into the
/// letter.
struct Facts {
    /// The job's orders, and all orders that exchanges and reissues link them to, by their ids.
    var orders: [String: Booking] = [:]
    /// False if one of those orders can't be read.
    var isComplete = true
    /// For an offer: the buyer's entry on the waiting list, and when the offer ends.
    var wish: (document: APIWish, show: Show)?
    var offerEnd: LocalTime?
    /// The show's start as each order's holder was last told it, by the order's id.
    var knownStarts: [String: (start: KnownStart, local: LocalTime)] = [:]
    /// The ids of ended orders whose address has other tickets for their show.
    var withOtherTickets: Set<String> = []
    /// The other dates of a subscription that are reserved for the same address.
    var otherDates: [Booking] = []
    /// Whether a till has yet to reserve the subscription's later dates.
    var awaitsDates = false
    /// Whether the order has been given to another user, so the card that paid isn't its holder's.
    var isHandedOver = false
    /// The jobs about these orders that are still to be sent.
    var unsent: [MailJob] = []

    subscript(id: String?) -> Booking? { id.flatMap { orders[$0] } }

    /// The person who gets the letters about a refund, and the order that those letters describe.
    struct Payee {
        let holder: Holder
        let order: Booking
        /// Whether somebody else has the order now, so its tickets and its link are secret.
        var isFormer = false
    }

    /// The person whom the refund is owed to. That is the order's holder, unless the nodes name a
    /// former one.
    func payee(of refund: Refund, in order: Booking) -> Payee {
        if let holder = refund.formerHolder {
            return Payee(holder: holder, order: order, isFormer: true)
        }
        // If an exchange has changed only the address, it has corrected a mistake. The letter then
        // goes to the new address, because a stranger may read the old one.
        guard let next = successor(of: order, at: refund.at), let address = next.holder.address,
            order.holder.isSame(as: next.holder), !order.holder.has(address)
        else { return holder(of: order) }
        return holder(of: next)
    }

    /// The order's holder. If they have exchanged the order, this has the latest address among
    /// their new orders.
    func holder(of order: Booking) -> Payee {
        var last = order
        var reachable = order
        while last.document.wasExchanged, let next = self[last.nextID],
            order.holder.isSame(as: next.holder), last.holder.isSame(as: next.holder)
        {
            last = next
            if next.holder.address != nil { reachable = next }
        }
        return Payee(holder: reachable.holder, order: reachable)
    }

    /// When the order took the former order's seats. Nil while an exchange between two shows is
    /// incomplete.
    func timeOfExchange(_ order: Booking, from former: Booking) -> WallTime? {
        if former.show.id == order.show.id { return order.document.confirmedAt }
        return former.removals.first { $0.movedTo == order.id }?.at
    }

    /// The order that took seats of this one at that time.
    func successor(of order: Booking, at time: WallTime?) -> Booking? {
        sorted.first { $0.formerID == order.id && timeOfExchange($0, from: order) == time }
    }

    /// Finds the order that has the job's refund, trying `first` before the others. The search is
    /// needed because a change doesn't name an order of another event once that event is archived.
    func order(withRefundsOf job: MailJob, likely first: Booking) -> Booking {
        ([first] + sorted).first { $0.refunds.contains { $0.id == job.refund } } ?? first
    }

    private var sorted: [Booking] { orders.values.sorted { $0.id < $1.id } }
}

/// The start time of a show that the latest letter about an order gave to one address. A letter
/// about a new date needs it as the former date. The cluster can't supply it, because a hall's time
/// zone may have changed, and a date may never have been mailed.
struct KnownStart: Equatable {
    struct Details: Equatable {
        let length: Milliseconds
        /// A digest of the venue's name and address, in 32 digits.
        let venueDigest: String
    }

    let time: WallTime
    let zone: String?
    /// The length and the venue that the reader was told. Nil if it is unclear which ones the
    /// reader believes, because a letter has shown new details without saying that they are new.
    /// Also nil for lines from version 0.4.0, which kept no details.
    var details: Details?
    /// Whether a letter has announced this start as a change, so that no further letter is needed.
    /// Tickets that are sent late show a new date without saying that it is new.
    var isAnnounced = false

    /// The key under which the start is stored. It is a hash, so it reveals neither the order nor
    /// the address.
    static func key(of order: Booking, for address: EmailAddress) -> String {
        Hex.encode(SHA256.first128(Array("\(order.id) \(EmailAddress.key(of: address.text))".utf8)))
    }
}

extension KnownStart {
    init(_ show: Show) {
        // Ignore case, punctuation and line breaks, because they don't make it another venue.
        let words = show.venueLines.flatMap {
            $0.lowercased().split { !$0.isLetter && !$0.isNumber }
        }
        let place = Hex.encode(SHA256.first128(Array(words.joined(separator: " ").utf8)))
        self.init(
            time: show.start, zone: show.startZone,
            details: Details(length: show.length, venueDigest: place))
    }
}
