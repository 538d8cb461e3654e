import Inventory

/// Every command of the log, once. If you add a command, the compiler leads you here, and from here
/// to `attempts`.
enum CommandName: String, CaseIterable {
    case importVenuePart, publishVenue, keepWebhook, expireSystem
    case amendVenue, setShop
    case createEvent, amendEvent, setBlocked
    case setAllotment
    case setQueue, joinQueue, admitNext
    case hold, amendHold, releaseHold, beginPayment, bookPaid, trackPayment, observePayment
    case observeDispute
    case correctOrder, bookOrders
    case moveStep
    case erasePersonalData
    case settlePayment, cancelOrder, cancelSeats, giveOrder, observeRefund, expireDue
    case archiveEvent, purgeEvent
    case issueKey, revokeKey, signed
    case drawingPart
    case admitGuests, letOut
    case setWishes, makeWish, withdrawWish
    case issueCertificate
    case resendTickets

    init(_ command: Command) {
        self =
            switch command {
            case .system(let command): CommandName(command)
            case .shard(_, let command): CommandName(command)
            case .attributed: .signed
            }
    }

    private init(_ command: SystemCommand) {
        self =
            switch command {
            case .importVenuePart: .importVenuePart
            case .publishVenue: .publishVenue
            case .amendVenue: .amendVenue
            case .feature(.setShop): .setShop
            case .feature(.drawingPart): .drawingPart
            case .keepWebhook: .keepWebhook
            case .expireDue: .expireSystem
            case .feature(.keys(.issue)): .issueKey
            case .feature(.keys(.revoke)): .revokeKey
            }
    }

    private init(_ command: ShardCommand) {
        self =
            switch command {
            case .createEvent: .createEvent
            case .amendEvent: .amendEvent
            case .setBlocked: .setBlocked
            case .feature(.allotments): .setAllotment
            case .feature(.waitingRoom(.set)): .setQueue
            case .feature(.waitingRoom(.join)): .joinQueue
            case .feature(.waitingRoom(.admit)): .admitNext
            case .feature(.door(.admit)): .admitGuests
            case .feature(.door(.letOut)): .letOut
            case .feature(.wishes(.set)): .setWishes
            case .feature(.wishes(.make)): .makeWish
            case .feature(.wishes(.withdraw)): .withdrawWish
            case .feature(.certificate): .issueCertificate
            case .feature(.resend): .resendTickets
            case .hold: .hold
            case .amendHold: .amendHold
            case .releaseHold: .releaseHold
            case .beginPayment: .beginPayment
            case .bookPaid: .bookPaid
            case .trackPayment: .trackPayment
            case .observePayment: .observePayment
            case .observeDispute: .observeDispute
            case .settlePayment: .settlePayment
            case .cancelOrder: .cancelOrder
            case .cancelSeats: .cancelSeats
            case .giveOrder: .giveOrder
            case .correctOrder: .correctOrder
            case .bookOrders: .bookOrders
            case .moveStep: .moveStep
            case .erasePersonalData: .erasePersonalData
            case .observeRefund: .observeRefund
            case .expireDue: .expireDue
            case .archiveEvent: .archiveEvent
            case .purgeEvent: .purgeEvent
            }
    }

    /// Whether the command is one step of a longer job, so that repeating it takes the next step.
    var isStep: Bool {
        switch self {
        case .expireSystem, .expireDue, .archiveEvent, .purgeEvent: true
        case .setAllotment: false
        case .amendVenue, .setShop, .moveStep, .erasePersonalData: false
        case .issueKey, .revokeKey, .signed: false
        case .drawingPart: true
        case .admitGuests, .letOut: false
        case .setWishes, .makeWish, .withdrawWish: false
        case .issueCertificate, .correctOrder, .bookOrders: false
        // It always goes through the log, so that its duration reveals nothing.
        case .resendTickets: true
        case .admitNext: true
        case .setQueue, .joinQueue: false
        case .importVenuePart, .publishVenue, .keepWebhook, .createEvent, .amendEvent,
            .setBlocked, .hold, .amendHold, .releaseHold,
            .beginPayment, .bookPaid, .trackPayment, .observePayment, .observeDispute,
            .settlePayment, .cancelOrder, .cancelSeats, .giveOrder, .observeRefund:
            false
        }
    }
}
