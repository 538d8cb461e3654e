// Writes a certificate: the public text that says how a finished sale went. It has a head with the
// counts of seats, and then a line for each order that had been booked when the certificate was
// issued.
//
// For example, `<order> <buyer> 2 0 4 turn 57 60` is an order of 2 seats, none of them received
// from another buyer, under a limit of 4. Its buyer had number 57 in the waiting room, and held the
// seats when everybody up to number 60 was admitted. `<order>` is a hash of the order's id, and
// `<buyer>` is a pseudonym.

import Primitives

/// One page of a certificate's public text. The manual's Certificates.md describes the lines.
package struct CertificatePage: Sendable {
    package var lines: [UInt8]
    /// The offset among the event's orders at which the next page begins. Nil on the last page.
    package var next: Int?

    /// The most orders that are read in one step, because the node's thread has other work, too.
    package static let ordersMax = 256
}

extension Inventory {
    /// Nil if the event has no such certificate.
    package func certificate(
        _ id: CertificateID, of event: EventID, from offset: Int
    ) -> CertificatePage? {
        read(event.shard) { Certificates.certificate(id, of: event, from: offset, $0) }
    }
}

extension Certificates {
    fileprivate static func certificate(
        _ id: CertificateID, of event: EventID, from first: Int, _ kernel: some CertificateKernel
    ) -> CertificatePage? {
        guard let index = kernel.eventIndex(event), let record = kernel.events[index].row.record,
            let position = record.certificates.firstIndex(where: { $0.id == id })
        else { return nil }
        let certificate = record.certificates[position]
        let count = min(Int(certificate.orderCount), kernel.events[index].orders.count)
        let end = min(count, first + CertificatePage.ordersMax)
        let limits = record.limits.prefix(Int(certificate.limitCount))
        var text = first == 0 ? certificate.head(of: kernel.events[index].row) : ""
        for offset in min(first, end)..<end {
            let order = kernel.orders[kernel.events[index].orders[offset]].row
            // A certificate must not change when an order does. So an order that changes saves its
            // former seat count, with the number of certificates that existed (`CertifiedSeats`).
            // The first entry made after this certificate has the count to show. Without one, the
            // order is unchanged.
            let savedAtIssue = order.origin.certified.first { $0.certificateCount > position }
            guard let seats = savedAtIssue.map(\.seats) ?? order.soldSeats else { continue }
            text += certificate.line(of: order, seats: seats, limit: limits.highest(for: order))
        }
        return CertificatePage(lines: Array(text.utf8), next: end < count ? end : nil)
    }
}

extension ArraySlice<LimitPeriod> {
    /// The highest limit of seats per user between the creation of the order's hold and its
    /// booking. The whole span counts, because seats can be added to a hold at any time, and a late
    /// payment takes them again.
    func highest(for order: OrderRow) -> UInt32 {
        // A reissued order stores the limit under which its seats were first bought.
        if let limit = order.origin.limit { return limit }
        // Find the period in which the hold was created. Holds are numbered in order of creation,
        // and `lastHold` is the last one before a period began.
        let first = lastIndex { $0.lastHold < order.holdNumber } ?? startIndex
        return self[first...].reduce(0) { highest, period in
            period.since <= order.confirmedAt ?? .zero
                ? Swift.max(highest, period.seatsMax) : highest
        }
    }
}

extension Certificate {
    fileprivate func head(of event: EventRow) -> String {
        func text(_ time: WallTime) -> String {
            var bytes: [UInt8] = []
            time.appendRFC3339(to: &bytes)
            return String(decoding: bytes, as: UTF8.self)
        }
        let counts = opening.map {
            """
            opened_at \(text($0.at))
            opening_on_sale \($0.onSale)
            opening_allotted \($0.allotted)
            opening_blocked \($0.blocked)
            opening_taken \($0.taken)
            later_withdrawn \(withdrawn)
            later_released \(released)
            """
        }
        let former = event.formerVenues.first { revision <= $0.revision }
        return """
            holdfast_certificate 1
            certificate_id \(id.text)
            event_id \(event.content.event.text)
            issued_at \(text(at))
            sale \(ending.rawValue)
            seats \(former?.seatCount ?? event.seatCount)
            still_held \(held)
            \(counts ?? "opened_at never")

            order buyer seats received limit way turn serving

            """
    }

    fileprivate func line(of order: OrderRow, seats: UInt32, limit: UInt32) -> String {
        // The pseudonym is a hash of the secret and the user's id. Without the secret, anybody
        // could confirm a guessed id. Only 64 bits are shown, which also prevents length extension.
        var message = ByteWriter(capacity: 64)
        message.u128(secret)
        let buyer = UInt64(SHA256.first128(message.bytes + order.user.utf8) >> 64)
        let basis = order.origin.admissionBasis
        let turn = basis.flatMap { $0.kind == .turn ? "\($0.number) \($0.serving)" : nil }
        return "\(Hex.encode(order.id.publicHash.bytes)) \(Hex.encode(buyer)) \(seats) "
            + "\(order.origin.receivedSeatCount ?? 0) \(limit == .max ? "none" : "\(limit)") "
            + "\(basis?.kind.rawValue ?? "open") \(turn ?? "- -")\n"
    }
}
