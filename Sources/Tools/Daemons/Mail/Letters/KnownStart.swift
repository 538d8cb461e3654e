import Inventory
import Primitives

/// A show's start, as the latest letter about an order gave it to one address. The cluster can't
/// tell it, because a hall's zone may have changed, and a date may never have been mailed.
struct KnownStart: Equatable {
    struct Details: Equatable {
        let length: Milliseconds
        /// A digest of the venue's name and address, in 32 digits.
        let place: String
    }

    let time: WallTime
    let zone: String?
    /// Nil if the reader may believe in several, because a letter has shown new details without
    /// saying that they are new. Version 0.4.0 kept none.
    var details: Details?
    /// Whether a move to this start needs no further letter. Late tickets show a new date without
    /// saying that it is new.
    var isAnnounced = false

    /// Reveals neither the order nor the address.
    static func key(of order: Booking, for address: EmailAddress) -> String {
        Hex.encode(SHA256.first128(Array("\(order.id) \(EmailAddress.key(of: address.text))".utf8)))
    }
}

extension KnownStart {
    init(_ show: Show) {
        // Another case, a comma or a line break doesn't make another place.
        let words = show.place.flatMap { $0.lowercased().split { !$0.isLetter && !$0.isNumber } }
        let place = Hex.encode(SHA256.first128(Array(words.joined(separator: " ").utf8)))
        self.init(
            time: show.start, zone: show.zone, details: Details(length: show.length, place: place))
    }
}
