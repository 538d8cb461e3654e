// The requests that a client can make to the core: writes, reads and an operator's commands. `API`
// builds them from HTTP requests.

package import Inventory
package import PaymentProtocol
package import Primitives
package import Raft

/// Identifies a request between the host that received it and the core that answers it. The host
/// chooses the id and maps it back to a connection.
package struct RequestID: Hashable, Sendable {
    package var rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }

    // swift-format-ignore: NoLeadingUnderscores
    /// `Dictionary` calls this instead of SipHash. Clients don't choose these ids, so that is safe.
    package func _rawHashValue(seed: Int) -> Int {
        Int(truncatingIfNeeded: mix64(rawValue ^ UInt64(truncatingIfNeeded: seed)))
    }
}

/// A client's request, already parsed and checked for size, but not yet decided.
package struct ClientRequest: Sendable {
    package var id: RequestID
    package var operation: Operation
    /// Nil for reads and holds, and if the caller has given its call no id.
    package var attempt: Attempt?
    /// The level that all members must have, because the request has a field that is new at it.
    package var level: FeatureLevel
    package init(
        id: RequestID, operation: Operation, attempt: Attempt? = nil,
        level: FeatureLevel = .oldestWritten
    ) {
        self.level = level
        self.id = id
        self.operation = operation
        self.attempt = attempt
    }
}

/// The requests that a client can make to a node.
package enum Operation: Sendable {
    case write(WriteOperation)
    case read(ReadOperation, Consistency)
    case administer(AdministrativeOperation)
}

/// How fresh a read must be.
package enum Consistency: Sendable {
    /// The state that this node has applied, unless it is staler than the configured limit.
    case local
    /// At least everything that was acknowledged before the read arrived (ReadIndex, thesis §6.4).
    case linearizable
}

/// Requests that may change the state. Seats and ids are still the client's strings, because only
/// the leader's state can tell what they mean. Random bits come with the request, because the core
/// has no randomness of its own.
package indirect enum WriteOperation: Sendable {
    case createVenue(NewVenue)
    case amendVenue(AmendVenue)
    case setDrawing(NewDrawing)
    case createEvent(CreateEvent)
    /// A history is all states since a cluster was founded or restored. The revision that the
    /// organizer has seen means something else in another one.
    case amendEvent(AmendEvent, seenIn: HistoryID? = nil)
    case setBlocked(
        event: EventID, seats: [String], target: SetBlocked.Target, allotment: String? = nil,
        includesTaken: Bool = false, isUntilBooked: Bool = false)
    case feature(FeatureCommand)
    case hold(NewHold)
    case amendHold(HoldAmendment)
    case releaseHold(HoldID)
    case purchase(NewPayment)
    /// Cancels the whole order, or only these seats. Without `refund`, all their money goes back.
    case cancelOrder(OrderID, seats: [String]? = nil, refund: Int64? = nil, refundBits: UInt128)
    case giveOrder(GiveOrder)
    case correctOrder(OrderCorrection)
    case bookOrders(NewOrders)
    case erasePersonalData(ErasePersonalData)
    case settlePayment(SettlePayment)
    case payOutRefund(
        RefundID, reference: String, method: String? = nil, expectedAmount: Int64? = nil)
    /// A seller passes on what their own provider says about a refund, or about a dispute.
    case reportPayout(ObserveRefund)
    case reportDispute(ObserveDispute)
    case webhook(ProviderNotice)
    /// One request with two spellings of its idempotency key. Version 0.1 stored the key `"abc"`
    /// with its quotes, and later versions store `abc`. The first operation has the old spelling,
    /// and is used only if the state remembers that key.
    case remembered(WriteOperation, otherwise: WriteOperation)
    case keys(KeyCommand)
    case setShop(Shop)
    /// A write on behalf of an API key. The key's rights are checked, and the event's log names it.
    case by(Requester, WriteOperation)
}

/// A venue whose layout has already been validated and encoded.
package struct NewVenue: Sendable {
    package var content: PublishVenue
    /// The encoded layout, already split into pieces that each fit into one command. Splitting a
    /// large layout would block the node's thread.
    package let layout: [[UInt8]]
    package init(
        venue: VenueID, owner: String, name: String, layout: [UInt8], layoutHash: UInt128,
        bodyHash: UInt128
    ) {
        self.layout = ImportVenuePart.pieces(of: layout)
        content = PublishVenue(
            venue: venue, owner: owner, name: name, partCount: UInt32(self.layout.count),
            layoutHash: layoutHash, bodyHash: bodyHash)
    }
}

/// A request for a hold.
package struct NewHold: Sendable {
    package var event: EventID
    @SharedText package var user: String
    /// The idempotency key. `SharedText`, `InlineTexts` and `Rare` only save allocations.
    @SharedText package var key: String
    @InlineTexts package var seats: [String]
    package var ttlSeconds: UInt32?
    /// The price of some of the seats, in minor units. The others cost the event's prices.
    package var amounts: [String: Int64]?
    /// The ticket of the user's place in the event's waiting room.
    package var ticket: TicketID?
    @Rare package var options: NewHoldOptions?
    @Rare package var annotations: Annotations?
    /// Random bits for the hold's id.
    package var holdBits: UInt128
    package var isBySeller = false
    package init(
        event: EventID, user: SharedText, key: SharedText, seats: InlineTexts, ttlSeconds: UInt32?,
        amounts: [String: Int64]?, options: NewHoldOptions?, holdBits: UInt128
    ) {
        _user = user
        _key = key
        _seats = seats
        _options = Rare(wrappedValue: options)
        self.amounts = amounts
        self.event = event
        self.ttlSeconds = ttlSeconds
        self.holdBits = holdBits
    }

    package init(
        event: EventID, user: String, key: String, seats: [String], ttlSeconds: UInt32?,
        amounts: [String: Int64]? = nil, ticket: TicketID? = nil, options: NewHoldOptions? = nil,
        annotations: Annotations? = nil, holdBits: UInt128
    ) {
        self.init(
            event: event, user: SharedText(wrappedValue: user), key: SharedText(wrappedValue: key),
            seats: InlineTexts(wrappedValue: seats), ttlSeconds: ttlSeconds, amounts: amounts,
            options: options, holdBits: holdBits)
        self.ticket = ticket
        self.annotations = annotations
    }
}

/// A request to extend a hold, or to change its seats, fares or annotations.
package struct HoldAmendment: Sendable {
    package var hold: HoldID
    package var extendSeconds: UInt32?
    package var releaseSeats: [String]
    package var addSeats: [String]
    /// The most seats that the hold may have after seats are added.
    package var seatsMax: UInt32
    package var key: String?
    /// Ticket types and a seller's prices, by seat.
    package var tickets: [String: String] = [:]
    package var amounts: [String: Int64] = [:]
    package var annotations: Annotations?
    package var isBySeller = false
    package var isByOrganizer = false
    package init(
        hold: HoldID, extendSeconds: UInt32?, releaseSeats: [String], addSeats: [String] = [],
        seatsMax: UInt32 = 0, key: String?
    ) {
        self.addSeats = addSeats
        self.seatsMax = seatsMax
        self.hold = hold
        self.extendSeconds = extendSeconds
        self.releaseSeats = releaseSeats
        self.key = key
    }
}

/// How a purchase is paid for.
package enum PurchaseForm: Hashable, Sendable {
    /// Paid with the token that the provider's page gave the buyer. Empty if the buyer pays in the
    /// provider's own window, or if there is nothing to pay.
    case token(String)
    /// The seller already has the money.
    case paid(method: String, reference: String, amount: Int64, currency: String)
    /// The seller is collecting the money now. If `seconds` is nil, the seats are kept until the
    /// seller reports the result.
    case paying(seconds: UInt32?, isPayLater: Bool = false)

    /// Ten years.
    package static let payLaterSecondsMax: UInt32 = 315_360_000
}

/// A request to pay for a hold and book its seats. The random bits are for the payment's and the
/// order's ids.
package struct NewPayment: Sendable {
    package var hold: HoldID
    package var key: String
    package var form: PurchaseForm
    /// Proof of payment from the provider's window, if the buyer paid there.
    package var proof: PaymentProof?
    package var paymentBits: UInt128
    package var orderBits: UInt128
    @Rare package var annotations: Annotations?
    /// The price that the buyer was shown.
    package var expectedAmount: Int64?
    package init(
        hold: HoldID, key: String, _ form: PurchaseForm, proof: PaymentProof? = nil,
        paymentBits: UInt128, orderBits: UInt128
    ) {
        self.hold = hold
        self.key = key
        self.form = form
        self.proof = proof
        self.paymentBits = paymentBits
        self.orderBits = orderBits
    }
}

/// A payment provider's report by webhook. Its signature has been verified.
package struct ProviderNotice: Sendable {
    /// What the notice is about.
    package enum Subject: Sendable {
        case payment(PaymentID, ProviderPayment)
        /// `amount` is in minor units.
        case refund(RefundID, reference: String, amount: Int64, hasFailed: Bool = false)
        case dispute(PaymentID, ProviderDispute)
        /// The notice can't be read, or names none of our payments or refunds. It is stored, and
        /// operators are alerted.
        case unmatched
    }
    /// The provider's name.
    package var provider: String
    package var subject: Subject
    /// The webhook as it was sent.
    package var body: [UInt8]
    /// Identifies a notice that is stored for operators. Few are, so the hash is computed only when
    /// it is needed.
    package var bodyHash: UInt128 { givenHash ?? SHA256.first128(body) }
    private var givenHash: UInt128?
    /// Whether a refund has failed because its payment is disputed.
    package var isDisputed = false
    /// Random bits for a refund's id, in case a refund becomes due.
    package var refundBits: UInt128
    package init(
        provider: String, subject: Subject, body: [UInt8], bodyHash: UInt128? = nil,
        refundBits: UInt128
    ) {
        self.provider = provider
        self.subject = subject
        self.body = body
        givenHash = bodyHash
        self.refundBits = refundBits
    }
}

/// Requests that change nothing.
package enum ReadOperation: Sendable {
    case venue(VenueID)
    case event(EventID)
    case events(EventQuery)
    case layout(hash: UInt128)
    /// The public seat map, or the one for somebody who has an allotment's key.
    case seatMap(EventID, AllotmentKey? = nil)
    /// The public seat map, with the number of times that each seat has changed.
    case followedSeats(EventID)
    /// A user's live holds for one event.
    case userHolds(user: String, of: EventID)
    /// Everybody's holds, after the hold with this number.
    case liveHolds(of: EventID, after: UInt64, limit: Int)
    case hold(HoldID)
    case order(OrderID)
    case orders(OrderQuery)
    case eventOrders(EventOrderQuery)
    case changes(FeedQuery)
    case feature(FeatureRead)
    /// A read on behalf of an API key, whose rights are checked.
    indirect case by(Requester, ReadOperation)
}

/// A page of an event's orders, the oldest first.
package struct EventOrderQuery: Sendable {
    package var event: EventID
    /// How many orders the previous pages have gone through.
    package var skipped: Int
    package var status: OrderStatus?
    /// 1…1,000.
    package var limit: Int
    /// Whether the orders are exported as a table, with a line for each seat and each payment.
    package var isTable = false
    package var hasMovements = false
    package var search: OrderSearch?
    package var filter = OrderFilter()
    package init(event: EventID, skipped: Int, status: OrderStatus?, limit: Int) {
        self.event = event
        self.skipped = skipped
        self.status = status
        self.limit = limit
    }
}

/// A reader's cursor: its position in the feed, and the history that the position belongs to.
package struct FeedReaderPosition: Hashable, Sendable {
    package var history: HistoryID
    package var position: FeedPosition
    package init(history: HistoryID, position: FeedPosition) {
        self.history = history
        self.position = position
    }
}

/// A page of the feed of changes.
package struct FeedQuery: Sendable {
    /// Where a reader starts.
    package enum Start: Sendable {
        /// At the oldest change that is still kept.
        case oldest
        /// At the next change.
        case latest
        case after(FeedReaderPosition)
        /// At the last change that survived a restore from a backup. A reader whose cursor is
        /// beyond that point can continue from there. The page is empty, and only carries the new
        /// cursor.
        case restored(from: FeedReaderPosition?)
    }
    /// Where the page starts.
    package var start: Start
    /// 1…1,000.
    package var limit: Int
    package init(start: Start, limit: Int) {
        self.start = start
        self.limit = limit
    }
}

/// `GET /events`: a page in the order of (`starts_at`, id).
package struct EventQuery: Sendable {
    package var from: WallTime?
    package var to: WallTime?
    /// Case-folded words that the name must contain.
    package var words: [String]
    /// The last event of the previous page.
    package var after: EventPosition?
    /// 1…200.
    package var limit: Int
    package var hasUnlisted = false
    /// Set if the requester's key is limited to one event. The list is then that event, whatever
    /// else is asked.
    package var only: EventID?
    /// If a long search was interrupted, the events that it has already found for this page.
    /// `after` is then where it continues.
    var found: [EventView] = []
    package init(
        from: WallTime?, to: WallTime?, words: [String], after: EventPosition?, limit: Int
    ) {
        self.from = from
        self.to = to
        self.words = words
        self.after = after
        self.limit = limit
    }
}

/// An event's position in the order of pages.
package struct EventPosition: Hashable, Sendable {
    package var startsAt: WallTime
    package var event: EventID
    package init(startsAt: WallTime, event: EventID) {
        self.startsAt = startsAt
        self.event = event
    }
}

/// A page of a user's orders, in the order of (creation, id).
package struct OrderQuery: Sendable {
    package var user: String
    /// The last order of the previous page.
    package var after: OrderPosition?
    /// 1…1,000.
    package var limit: Int
    package init(user: String, after: OrderPosition?, limit: Int) {
        self.user = user
        self.after = after
        self.limit = limit
    }
}

/// An operator's requests to one node.
package enum AdministrativeOperation: Sendable {
    case status
    /// Answered once everything that was applied when it arrived is in this node's shard files.
    case flush
    /// Starts a snapshot of everything applied so far. Answered immediately.
    case snapshot
    /// Ends this node's wait for the members that may have entries which it has lost.
    case acceptLoss
    /// Hands leadership over to this member, or to the best one.
    case transferLeadership(to: NodeID?)
    /// Adds or removes a member.
    case changeMembers(MembershipChange)
}
