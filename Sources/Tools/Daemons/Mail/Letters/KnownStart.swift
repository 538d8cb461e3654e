import Inventory
import Primitives

/// A show's start, as the latest letter about an order gave it to one address. The cluster can't
/// tell it, because a hall's zone may have changed, and a date may never have been mailed.
struct KnownStart: Equatable {
    let time: WallTime
    let zone: String?
    /// Whether a move to this start needs no further letter. Late tickets show a new date without
    /// saying that it is new.
    var isAnnounced = false

    /// Reveals neither the order nor the address.
    static func key(of order: Booking, for address: EmailAddress) -> String {
        Hex.encode(SHA256.first128(Array("\(order.id) \(EmailAddress.key(of: address.text))".utf8)))
    }
}

extension LetterWriter {
    /// What readers know once the notice is dealt with, by their keys.
    func knownStarts(after letter: Letter?) -> [String: KnownStart] {
        guard notice.kind == .newDate, let order = facts[notice.subject],
            let address = order.holder.address, order.isValid || order.isReserved
        else { return letter?.starts ?? [:] }
        let start = KnownStart(time: order.show.start, zone: order.show.zone, isAnnounced: true)
        return [KnownStart.key(of: order, for: address): start]
    }
}
