import CommandSupport
import HTTPProtocol
import Inventory
import Primitives

// Decides how `LeftOut` reports each kind of command and change that a restore has left out. For
// example, a cancelled order gets its own line, all scans at the door share one line of advice, and
// holds are only counted.
//
// No switch has a default, so that a new command or change can't go missing in a restore.

extension Command {
    /// How a restore reports a command that it leaves out.
    enum LeftOutReport {
        /// By its changes in the feed, which `holdfast order compare` reads too. If a payment
        /// begins or fails without such a change, `LeftOutMoney` names it.
        case feed
        case erasure(ErasePersonalData)
        /// `"holder": null`. Its change in the feed doesn't say that a name is gone.
        case holderErasure(OrderID)
        case revocation(RevokeKey)
        /// By one line for all commands of its kind.
        case advice(String)
        /// Only by its count, because nobody loses a seat or money with it.
        case count
    }

    var leftOutReport: LeftOutReport {
        switch self {
        case .system(let command): command.leftOutReport
        case .shard(_, let command), .attributed(_, _, let command): command.leftOutReport
        }
    }
}

extension SystemCommand {
    fileprivate var leftOutReport: Command.LeftOutReport {
        switch self {
        case .feature(.keys(.revoke(let revocation))): .revocation(revocation)
        case .feature(.keys(.issue(let key))):
            .advice("key created  \(key.name)  it no longer works")
        case .publishVenue, .amendVenue, .feature(.drawingPart):
            .advice("venues were created or changed  repeat that before you create their events")
        case .feature(.setShop): .advice("the shop's details were changed  set them again")
        case .importVenuePart, .keepWebhook, .expireDue: .count
        }
    }
}

extension ShardCommand {
    fileprivate var leftOutReport: Command.LeftOutReport {
        switch self {
        case .giveOrder(let change)
        where change.user == nil && change.annotations?.holder?.namesSomebody == false:
            .holderErasure(change.order)
        case .createEvent, .amendEvent, .setBlocked, .giveOrder, .feature(.allotments),
            .feature(.resend), .feature(.waitingRoom(.set)), .amendHold, .beginPayment, .bookPaid,
            .observePayment, .observeDispute, .settlePayment, .cancelOrder, .cancelSeats,
            .correctOrder, .bookOrders, .moveStep, .observeRefund, .expireDue:
            .feed
        case .erasePersonalData(let erasure): .erasure(erasure)
        case .feature(.door):
            .advice("guests were let in or out  the door has forgotten that")
        case .feature(.wishes(.make)), .feature(.wishes(.withdraw)):
            .advice("wishes were made or withdrawn  their buyers must do that again")
        case .feature(.wishes(.set)):
            .advice("a waiting list or ballot was changed  set it again")
        case .hold, .releaseHold, .trackPayment, .archiveEvent, .purgeEvent,
            .feature(.certificate), .feature(.waitingRoom(.join)), .feature(.waitingRoom(.admit)):
            .count
        }
    }
}

extension FeedKind {
    /// The columns that follow the change's type in its printed line.
    /// - Parameter change: as `GET /changes` shows it.
    func columns(of change: JSONValue) -> [String] {
        let (order, event) = (change["order"] ?? .null, change["event"] ?? .null)
        let currency = Currency(order["currency"]?.text ?? "")
        func amountText(_ owner: JSONValue?) -> JSONValue? {
            owner?["amount"]?.integer.map { .string("\(currency.text($0)) \(currency.code)") }
        }
        func person(_ owner: JSONValue?) -> [JSONValue?] {
            [owner?["user_id"], owner?["holder"]?["name"], owner?["holder"]?["email"]]
        }
        let ofOrder: [JSONValue?] = [order["order_id"]] + person(order) + order.list("seat_ids")
        let ofEvent = [event["event_id"], event["name"]]
        let values: [JSONValue?]
        switch self {
        case .orderConfirmed, .orderReserved, .orderReleased, .paymentOverdue:
            values = ofOrder + [amountText(order)]
        case .orderCancelled, .orderChanged, .ticketsRequested:
            values = ofOrder + [change["reason"], change["moved_to"]]
        case .refundDue, .refundSucceeded, .refundFailed:
            let refund = change["refund"]
            values =
                [order["order_id"]] + person(change["creditor"] ?? order)
                + [amountText(refund), refund?["refund_id"], refund?["reference"]]
        case .paymentDisputed, .disputeWon, .disputeLost:
            let payment = order.list("payments").first { $0["payment_id"] == change["payment_id"] }
            let disputes = (payment?.list("disputes") ?? []).flatMap {
                [amountText($0), $0["reference"]]
            }
            values = [change["outcome"]] + ofOrder + disputes
        case .eventCreated, .eventChanged, .queueChanged:
            values = ofEvent + [event["starts_at"], event["status"]]
        case .seatsBlocked, .allotmentChanged:
            values = ofEvent + [change["allotment"]] + change.list("seat_ids")
        case .seatsUnblocked:
            values = ofEvent + [.string("back on sale")] + change.list("seat_ids")
        case .wishOffered:
            values = ofEvent + person(change["wish"]) + (change["wish"]?.list("seat_ids") ?? [])
        }
        return values.compactMap { $0?.text }
    }
}
