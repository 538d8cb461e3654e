// The command that issues a certificate, which is a public, unchanging account of a finished sale.
//
// For example, an organizer asks for a certificate once the event is sold out, and gets a new id.
// Asking again returns the same id. After an order is cancelled and the sale has ended, the same
// request issues a second certificate, and the first one stays as it was.

import Primitives

/// Freezes the present state of a finished sale, and makes it readable under a new id.
package struct IssueCertificate: Hashable, Sendable {
    package var event: EventID
    /// The id and the secret are drawn at random by the node that received the request. Buyers'
    /// pseudonyms in the certificate are derived from the secret.
    package var certificate: CertificateID
    package var secret: UInt128
    package init(event: EventID, bits: UInt128, secret: UInt128) {
        self.event = event
        certificate = CertificateID(beside: event, bits: bits)
        self.secret = secret
    }

    /// The most certificates that one event can have.
    package static let countMax = 50

    var traits: FeatureCommandTraits { .init(event: event, name: "issue_certificate") }
}

/// Why a certificate can't be issued or read.
package enum CertificateError: Hashable, Sendable {
    case saleNotFinished
    case saleNotRecorded
    case tooMany
    case notFound
}

extension Certificates {
    static func decideCertificate(
        _ command: IssueCertificate, at now: WallTime, _ kernel: some CertificateKernel
    ) -> Decision<(eventIndex: EventIndex, certificate: Certificate)> {
        func refuse(_ error: CertificateError) -> Outcome {
            .refused(.feature(.certificate(error)))
        }
        guard let index = kernel.eventIndex(command.event) else {
            return .refuse(.notFound(.event))
        }
        let row = kernel.events[index].row
        // The `record` has the facts that were collected during the sale. Only events that an
        // earlier version created, or that are being purged, have none.
        guard let record = row.record else { return .answer(refuse(.saleNotRecorded)) }
        guard let ending = ending(ofEvent: index, at: now, kernel) else {
            return .answer(refuse(.saleNotFinished))
        }
        // An existing certificate is returned if this command has issued it, or if nothing has
        // changed since. The revision counts changes of seats, but an archived event has no seats.
        // So the money is compared too, to notice a cancelled order there.
        let sold = kernel.events[index].money.sold
        let existing = record.certificates.last {
            $0.id == command.certificate || $0.revision == row.revision && $0.sold == sold
        }
        if let existing {
            return .answer(.feature(.certificate(existing.id, existing.at, .replayed)))
        }
        guard record.certificates.count < IssueCertificate.countMax else {
            return .answer(refuse(.tooMany))
        }
        let certificate = Certificate(
            id: command.certificate, secret: command.secret, at: now, revision: row.revision,
            sold: sold, ending: ending, held: UInt32(kernel.events[index].counts.held),
            opening: record.opening, withdrawn: record.withdrawn, released: record.released,
            limitCount: UInt32(record.limits.count),
            orderCount: UInt32(kernel.events[index].orderCount))
        return .perform((index, certificate))
    }

    static func performCertificate(
        _ certificate: Certificate, ofEvent index: EventIndex,
        _ kernel: inout some CertificateKernel
    ) -> Outcome {
        updateRecord(ofEvent: index, &kernel) { $0?.certificates.append(certificate) }
        return .feature(.certificate(certificate.id, certificate.at, .first))
    }

    /// Why the sale counts as finished. Nil while the public can buy seats, or may be able to after
    /// a pause or when a hold expires.
    private static func ending(
        ofEvent index: EventIndex, at now: WallTime, _ kernel: some CertificateKernel
    ) -> Certificate.Ending? {
        let row = kernel.events[index].row
        let counts = kernel.events[index].counts
        switch row.terms?.status ?? .onSale {
        case .cancelled: return .cancelled
        case .ended: return .ended
        case .onSale, .paused: break
        }
        let end = min(row.content.lastsUntil, row.terms?.offSaleAt ?? row.content.lastsUntil)
        if end <= now || row.archivedAt != nil { return .over }
        let hasOpened = (row.content.onSaleAt ?? now) <= now
        let isSoldOut = hasOpened && counts.booked > 0 && counts.available + counts.held == 0
        return isSoldOut ? .soldOut : nil
    }
}
