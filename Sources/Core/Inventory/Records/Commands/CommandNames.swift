// The name of each command, as operators see it in `holdfast log dump`.

extension Command {
    /// The command's name for operators, as `holdfast log dump` prints it.
    package var name: String {
        switch self {
        case .system(let command): command.name
        case .shard(_, let command), .attributed(_, _, let command): command.name
        }
    }
}

extension SystemCommand {
    fileprivate var name: String {
        switch self {
        case .importVenuePart: "import_venue"
        case .publishVenue: "create_venue"
        case .amendVenue: "amend_venue"
        case .feature(.setShop): "set_shop"
        case .feature(.drawingPart): "draw_venue"
        case .keepWebhook: "keep_webhook"
        case .feature(.keys(.issue)): "create_key"
        case .feature(.keys(.revoke)): "revoke_key"
        case .expireDue: "expire"
        }
    }
}

extension MoveStep.Action {
    fileprivate var name: String {
        switch self {
        case .pledge: "pledge_seats"
        case .release: "release_pledge"
        case .finish: "move_seats"
        case .refund: "refund_moved_seats"
        }
    }
}

extension ShardCommand {
    fileprivate var name: String {
        switch self {
        case .createEvent: "create_event"
        case .amendEvent: "amend_event"
        case .setBlocked(let command): command.target == .blocked ? "block" : "unblock"
        case .giveOrder(let command): command.user == nil ? "amend_order" : "give_order"
        case .correctOrder(let command):
            if case .reissue = command.action { "reissue_order" } else { "refund_order" }
        case .bookOrders: "book_orders"
        case .moveStep(let step): step.action.name
        case .erasePersonalData: "erase_personal_data"
        case .feature(let command): command.traits.name
        case .hold: "hold"
        case .amendHold: "amend"
        case .releaseHold: "release"
        case .beginPayment: "pay"
        case .bookPaid: "sell"
        case .trackPayment: "track_payment"
        case .observePayment(let payment): "payment_\(payment.status)"
        case .observeDispute(let command): "dispute_\(command.dispute.status)"
        case .settlePayment(let payment):
            payment.isPaid ? "payment_succeeded" : "payment_declined"
        case .cancelOrder, .cancelSeats: "cancel"
        case .observeRefund(let refund):
            refund.payoutStatus.map { "payout_\($0)" }
                ?? (refund.status == .failed ? "refund_failed" : "refunded")
        case .expireDue: "expire"
        case .archiveEvent: "archive"
        case .purgeEvent: "purge"
        }
    }
}
