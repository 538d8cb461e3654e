import HTTPProtocol
import Inventory

/// Whether a hold, a wish or a place in line was made with a key or a token.
///
/// In an open sale, anybody may name any `user_id`. Repeating a request returns what the first one
/// has made, with its secret id. So a stranger could get a customer's hold, and from there their
/// order. To prevent that, 16 of the id's random bits say how it was made, which costs no row a
/// byte. Ids from before version 0.8.0 say nothing.
enum Provenance: UInt16 {
    case keyed = 0x6B65
    case keyless = 0x6F70

    /// The last 32 bits of a wish's or a place's id are its position.
    private static var shift: UInt128 { 32 }

    init?<Kind>(of id: ResourceID<Kind>) {
        self.init(rawValue: UInt16(truncatingIfNeeded: id.bits >> Self.shift))
    }

    /// Makes random bits those of an id with this provenance.
    @inline(__always) func mark(_ bits: UInt128) -> UInt128 {
        bits & ~(0xFFFF << Self.shift) | UInt128(rawValue) << Self.shift
    }
}

extension Incoming {
    @inline(__always) var provenance: Provenance { role == nil && buyer == nil ? .keyless : .keyed }

    /// Whether a repeated request must not get this place, which the first one has made.
    func isStranger(to id: TicketID) -> Bool {
        provenance == .keyless && Provenance(of: id) == .keyed
    }

    /// Whether a repeated request must not get this hold, because somebody else may have its id. An
    /// older hold counts as made with a key once it leads to an order.
    func isStranger(to hold: HoldView) -> Bool {
        guard let made = Provenance(of: hold.id) else {
            return provenance == .keyless && hold.status == .booked
        }
        return made != provenance
    }

    /// The same for a wish. It waits for months, and a `user_id` is enough to find it. So older
    /// wishes count as made with a key.
    func isStranger(toWish id: WishID) -> Bool {
        provenance == .keyless && Provenance(of: id) != .keyless
    }
}

extension Problem {
    /// A stranger may have made the first request, and its id would lead them to this user's order.
    static var madeWithoutKey: Problem {
        Problem(
            .idempotencyKeyReused, "A caller without a key has used this client_reservation_id.")
    }

    static var madeWithKey: Problem {
        Problem(.unauthenticated, "This user_id requires a key or its token.").with(.authenticate)
    }
}
