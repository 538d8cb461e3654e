import HTTPProtocol

/// Writes the HTTP requests of the buyers in `holdfast-bench sale`.
struct SaleWriter: Sendable {
    let eventID: String
    /// The run's random name, which makes its idempotency keys unique.
    let run: String
    let stadium: Stadium
    let key: AdminKey
    var cards = CardProvider.simulated

    /// Appends a call of this session. A repeated call has the same idempotency key.
    func append(_ call: SaleCall, of session: BuyerSession, to bytes: inout [UInt8]) {
        let number = session.plan.number
        let hold = "/reservations/\(session.holdID ?? "")"
        switch call {
        case .hold:
            bytes.appendRequest(
                "POST", "/events/\(eventID)/reservations", body: holdBody(session))
        case .purchase(let method, let attempt):
            // A payment without a card is reported by the shop, which needs the API key for that.
            bytes.appendRequest(
                "POST", hold + "/commit", key: cards.token(for: method) == nil ? key : nil,
                body: jsonObject { object in
                    writePayment(method, of: session, to: &object)
                    object.field("idempotency_key", "\(run)-\(number)-pay-\(attempt)")
                })
        case .authenticate(let path):
            bytes.appendRequest("GET", path)
        case .reportPaid(let payment):
            bytes.appendRequest(
                "POST", "/payments/\(payment)", key: key,
                body: jsonObject { object in
                    object.field("status", "succeeded")
                    object.field("reference", reference(of: number))
                })
        case .drop(let seat):
            bytes.appendRequest(
                "PATCH", hold, idempotencyKey: "\(run)-\(number)-drop",
                body: jsonObject { object in
                    object.array("release_seat_ids") { $0.element(stadium.name(of: seat)) }
                })
        case .release:
            bytes.appendRequest("DELETE", hold)
        case .readHold:
            bytes.appendRequest("GET", hold)
        case .cancelOrder(let order):
            bytes.appendRequest(
                "POST", "/orders/\(order)/cancel", key: key,
                idempotencyKey: "\(run)-\(number)-cancel", body: [])
        }
    }

    /// The reference of a session's payment in the shop's own books.
    func reference(of session: Int) -> String { "\(run)-\(session)" }

    private func writePayment(
        _ method: PaymentMethod, of session: BuyerSession, to object: inout JSONObjectWriter
    ) {
        if let token = cards.token(for: method) {
            object.field("payment_token", token)
        } else if method == .ownCheckout {
            object.object("paying") { _ in }
        } else {
            object.object("paid") { paid in
                paid.field("method", "cash")
                paid.field("reference", reference(of: session.plan.number))
                paid.field("amount", stadium.price(of: session.seats))
                paid.field("currency", "EUR")
            }
        }
    }

    private func holdBody(_ session: BuyerSession) -> [UInt8] {
        jsonObject { object in
            object.field("client_reservation_id", "\(run)-\(session.plan.number)")
            object.field("user_id", session.visitor.user)
            if let ticket = session.visitor.ticket { object.field("queue_ticket", ticket) }
            object.array("seat_ids") { array in
                for seat in session.plan.seats { array.element(stadium.name(of: seat)) }
            }
        }
    }
}

extension SaleCall {
    /// Which document its success carries.
    var form: SaleAnswer.Form {
        switch self {
        case .hold, .drop, .release, .readHold: .hold
        case .purchase, .reportPaid, .cancelOrder: .order
        case .authenticate: .none
        }
    }

    /// How a call counts in the measurement of times without a successful write (see `GapMeter`).
    enum Demand: Hashable, Sendable {
        /// A write that depends on the cluster alone.
        case write
        /// A write that also waits for the payment provider.
        case payment
        case read
    }

    var demand: Demand {
        switch self {
        case .hold, .drop, .release, .cancelOrder: .write
        case .purchase, .reportPaid: .payment
        case .readHold, .authenticate: .read
        }
    }
}
