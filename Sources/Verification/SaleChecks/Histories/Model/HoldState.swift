/// The linearizability checker's model of one hold. There is one for each idempotency key in the
/// history, and it is `absent` until a request with that key succeeds. A commit is the API's
/// request to pay for a hold.
struct HoldState: Hashable {
    var status = Status.absent
    /// Which request was accepted. Clients may wrongly send different request bodies with one key,
    /// and this is an index into those bodies.
    var body: UInt8 = 0
    /// Whether its one extension has been used.
    var isExtended = false
    /// Whether its order was cancelled, after which nothing can book it.
    var isCancelled = false
    /// A bit for each seat of the body that has not been dropped.
    var kept: UInt64 = 0
    /// A bit for each requested change of the hold (amendment) that has been made.
    var amended: UInt64 = 0
    /// The state of each payment.
    var payments = Payments()
    /// The earliest time at which the hold can have been created, in nanoseconds.
    var since: Int64 = 0

    enum Status: UInt8, CaseIterable {
        case absent
        case held
        /// Its seats are locked for payment until the provider reports.
        case paying
        case booked
        case released
        /// Expired by the log's clock, but the expiry isn't recorded yet. Its seats can be taken,
        /// although seat maps still show them as held.
        case lapsed
        case expired
    }

    /// A hold's payments, one for each idempotency key of its commits.
    struct Payments: Hashable {
        /// The payments' states, packed as four bits each, sixteen in each 64-bit word.
        private var words = SIMD4<UInt64>.zero
        static let countMax = 64

        subscript(index: UInt8) -> Payment {
            get {
                let (word, shift) = Self.position(of: index)
                return Payment(rawValue: UInt8(words[word] >> shift & 15)) ?? .none
            }
            set {
                let (word, shift) = Self.position(of: index)
                words[word] &= ~(15 << shift)
                words[word] |= UInt64(newValue.rawValue) << shift
            }
        }

        private static func position(of index: UInt8) -> (word: Int, shift: UInt64) {
            (Int(index / 16), UInt64(index % 16) * 4)
        }

        var isEmpty: Bool { words == .zero }

        /// Whether all of the given payments have begun.
        /// - Parameter mask: a bit for each payment to check.
        func haveBegun(_ mask: UInt64) -> Bool {
            mask == 0
                || (0..<UInt8(Self.countMax)).allSatisfy {
                    mask >> $0 & 1 == 0 || self[$0] != .none
                }
        }
    }

    enum Payment: UInt8 {
        case none
        /// The provider hasn't reported yet.
        case open
        case declined
        case cancelled
        /// The money arrived. The hold's status says whether it bought the seats.
        case paid
    }
}

extension HoldState.Status {
    /// Whether nobody else can have its seats.
    var isLive: Bool {
        switch self {
        case .held, .paying, .booked: true
        case .absent, .released, .lapsed, .expired: false
        }
    }

    /// Whether seat maps show its seats as taken.
    var isShown: Bool { isLive || self == .lapsed }
}

/// The statuses that a hold may have, according to an answer.
struct StatusSet: OptionSet, Hashable {
    var rawValue: UInt8
    init(rawValue: UInt8) { self.rawValue = rawValue }
    init(_ status: HoldState.Status) { rawValue = 1 << status.rawValue }

    static let held = StatusSet(.held)
    static let paying = StatusSet(.paying)
    static let booked = StatusSet(.booked)
    static let released = StatusSet(.released)
    static let live: StatusSet = [held, paying, booked]
    /// Expired, whether or not the expiry is recorded.
    static let expired: StatusSet = [StatusSet(.lapsed), StatusSet(.expired)]

    func contains(_ status: HoldState.Status) -> Bool { contains(StatusSet(status)) }
}

/// A seat's possible states: one of four, or several while alternatives differ.
struct SeatKinds: OptionSet, Hashable {
    var rawValue: UInt8

    static let free = SeatKinds(rawValue: 1)
    /// Belongs to a lapsed hold. It is for sale, but seat maps show it as held.
    static let lapsed = SeatKinds(rawValue: 2)
    static let held = SeatKinds(rawValue: 4)
    static let booked = SeatKinds(rawValue: 8)
    static let forSale: SeatKinds = [.free, .lapsed]

    init(rawValue: UInt8) { self.rawValue = rawValue }

    /// The state of a seat whose hold has this status.
    init(ownedBy status: HoldState.Status) {
        switch status {
        case .held, .paying: self = .held
        case .booked: self = .booked
        case .lapsed: self = .lapsed
        case .absent, .released, .expired: self = .free
        }
    }
}
