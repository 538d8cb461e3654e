package import Primitives

// Lists the commands, answers, rows and state of all features. A feature is a part of the inventory
// that a plain sale can do without, such as waiting rooms or the door. The kernel, which has the
// rules for seats and money, sees features only through these types and `Hooks.swift`.

package enum FeatureCommand: Hashable, Sendable {
    case allotments(SetAllotment)
    case waitingRoom(WaitingRoomCommand)
    case door(DoorCommand)
    case wishes(WishCommand)
    case certificate(IssueCertificate)
    case resend(ResendTickets)
}

/// The outcome of a feature's command, or the result of a read.
package enum FeatureOutcome: Sendable {
    case allotments(AllotmentView)
    case waitingRoom(WaitingRoomOutcome)
    case key(KeyRow)
    case shop(Shop)
    case drawing(Drawing)
    case door(DoorOutcome)
    case wishes(WishOutcome)
    /// With the time at which it was issued.
    case certificate(CertificateID, WallTime, Replay)
    /// A seller's dispute is recorded, although its payment has only this amount and currency.
    case disputeAbovePayment(Int64, String)
}

package enum FeatureRefusal: Hashable, Sendable {
    case waitingRoom(WaitingRoomRefusal)
    case draw(DrawError)
    case keys(KeyRefusal)
    case drawing(DrawingRefusal)
    case wishes(WishRefusal)
    case certificate(CertificateError)
    /// A seller wants to undo a sale that another key has made.
    case soldByAnother
    /// A payout must not begin, because the bank may still return the money itself.
    case paymentDisputed
    /// No bank can take cash back, so there can't be a dispute about it.
    case paidInCash
    /// The refund can't be settled with the method `same_money`.
    case notSameMoney
    case tooManyShops
}

/// The facts about a feature's command that the kernel needs.
package struct FeatureCommandTraits {
    package var event: EventID
    /// The command's name in `holdfast log dump`.
    package var name: String
    /// The command is needed when a sale is busiest, so it is accepted however many others wait.
    package var isUrgent = false
    /// The user who sends the command, if it is one that whole crowds send, such as joining a
    /// waiting room. Such commands have a lower priority than holds and purchases, and are refused
    /// early when disk or memory runs low.
    package var user: String?
}

extension FeatureCommand {
    package var traits: FeatureCommandTraits {
        switch self {
        case .allotments(let command): command.traits
        case .waitingRoom(let command): command.traits
        case .door(let command): command.traits
        case .wishes(let command): command.traits
        case .certificate(let command): command.traits
        case .resend(let command): command.traits
        }
    }

    func visit(_ visitor: inout some CommandVisitor, _ shard: ShardID) {
        switch self {
        case .allotments(let command): visitor.visit(command, shard)
        case .waitingRoom(let command): command.visit(&visitor, shard)
        case .door(let command): command.visit(&visitor, shard)
        case .wishes(let command): command.visit(&visitor, shard)
        case .certificate(let command): visitor.visit(command, shard)
        case .resend(let command): visitor.visit(command, shard)
        }
    }
}

/// Changed rows of features' tables.
package struct FeatureChanges: Sendable {
    package var allotments = AllotmentChanges()
    package var queues = QueueChanges()
    package var eventLogs = EventLogChanges()
    package var checkIns: [CheckInRow] = []
    package var wishes = WishRows()
    /// Only in the system shard.
    package var keys = KeyChanges()
    package var drawings: [DrawingChange] = []
    package var shops: [Shop] = []
    package init() {}

    var count: Int {
        var count = 0
        count += allotments.count
        count += queues.count
        count += eventLogs.count
        count += checkIns.count
        count += wishes.count
        count += keys.count
        count += drawings.count
        count += shops.count
        return count
    }
}

/// All rows of features' tables.
package struct FeatureImage: Sendable {
    package var allotments = AllotmentImage()
    package var queues = QueueImage()
    /// Sorted by event number, then by number.
    package var eventLogs: [EventLogRow] = []
    /// Sorted by event number, then by seat.
    package var checkIns: [CheckInRow] = []
    package var wishes = WishRows()
    /// Only in the system shard. Oldest first.
    package var keys: [KeyRow] = []
    /// Only in the system shard. Sorted by venue, hash and number.
    package var drawings: [DrawingPart] = []
    /// Only in the system shard. Sorted by organization.
    package var shops: [Shop] = []
    package init() {}

    /// The rows that belong to events.
    package var count: Int {
        var count = 0
        count += allotments.count
        count += queues.count
        count += eventLogs.count
        count += checkIns.count
        count += wishes.count
        return count
    }

    var digest: UInt64 {
        var digest: UInt64 = 0
        digest &+= allotments.digest
        digest &+= queues.digest
        for row in eventLogs { digest &+= row.hash }
        for row in checkIns { digest &+= row.hash }
        digest &+= wishes.digest
        return digest
    }

    /// Applies the changes to these in-memory rows, as SQLite's tables would.
    package mutating func applyFeatureChanges(_ changes: RowChanges) {
        allotments.applyAllotmentChanges(changes)
        queues.applyQueueChanges(changes)
        changes.features.eventLogs.apply(to: &eventLogs)
        changes.features.keys.apply(to: &keys)
        shops.applyShops(changes.features.shops)
        checkIns.applyCheckIns(changes)
        wishes.applyWishChanges(changes)
        for change in changes.features.drawings { change.apply(to: &drawings) }
    }
}

/// The features' additions to an event's seats.
package struct SeatMapFeatures: Sendable {
    package var queue: QueueView?
}

/// The features' part of `InventoryTotals`.
package struct FeatureCounts: Hashable, Sendable {
    package var queues = QueueCounts()
    package var waitingWishes = 0
    /// The lots that wait for the public random value on which their draw depends.
    package var pendingBallots = 0
}

/// The state of an event shard's features.
struct ShardFeatures: Sendable {
    var allotments = Allotments()
    var waitingRooms = WaitingRooms()
    var wishes = WishLists()
    var eventLogs = EventLogs()
    var doors = Doors()
    var resending = Resending()
    /// Makes Swift pass this large struct by address instead of copying it.
    private let inPlace = InPlace()

    var changeCount: Int {
        var count = 0
        count += allotments.changes.count
        count += waitingRooms.changes.count
        count += wishes.changes.count
        count += eventLogs.changes.count
        count += doors.changes.count
        return count
    }

    mutating func takeChanges() -> FeatureChanges {
        var changes = FeatureChanges()
        swap(&changes.allotments, &allotments.changes)
        swap(&changes.queues, &waitingRooms.changes)
        swap(&changes.wishes, &wishes.changes)
        swap(&changes.eventLogs, &eventLogs.changes)
        swap(&changes.checkIns, &doors.changes)
        return changes
    }
}
