import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The routes for certificates. A certificate is a text that records how a finished sale went,
    /// so that others can check that it was fair.
    ///
    /// For example, an organizer ends a sale and calls `POST /events/{id}/certificates`, which
    /// returns a `certificate_id`. Anybody who has that id can then read the text at `GET
    /// /events/{id}/certificates/{name}`, without a key.
    static let certificates = RouteGroup(
        routes: [
            Route(
                .issueCertificate, .post, "/events/{id}/certificates", for: .organizer,
                "Issue a certificate of a finished sale", answers: [.json(.ok, .certificate)],
                refusals: [.notCertifiable, .limitExceeded]
            ) { request, random throws(Problem) in
                let event: EventID = try request.id(.event)
                // The random `bits` become the certificate's id.
                let command = IssueCertificate(event: event, bits: random(), secret: random())
                return .write(.feature(.certificate(command)))
            },
            Route(
                .readCertificate, .get, "/events/{id}/certificates/{name}",
                [.id(EventID.self), .id(CertificateID.self)], for: .open, also: .singleEventCallers,
                limit: .reads, "Read a certificate", [.read, .largeResponse],
                answers: [.other("text/plain")]
            ) { request, _ throws(Problem) in
                let (event, name) = try request.incoming.eventAndName()
                guard let id = CertificateID(name) else { throw CertificateError.notFound.problem }
                return try request.read(.feature(.certificate(id, of: event, from: 0)))
            },
        ],
        documents: [.certificate],
        problem: { refusal, _ in
            if case .feature(.certificate(let error)) = refusal { error.problem } else { nil }
        },
        response: { answer, rendering in
            guard case .outcome(.feature(.certificate(let id, let time, _))) = answer else {
                return nil
            }
            return rendering.incoming.json(.ok, .certificate, (id, time))
        })
}

extension NamedSchema {
    fileprivate static let certificate = ResponseBody<(id: CertificateID, at: WallTime)>(
        "Certificate"
    ) { issued, fields in
        fields.always("certificate_id", issued?.id)
        fields.always("issued_at", issued?.at)
    }
}

extension CertificateError {
    fileprivate var problem: Problem {
        switch self {
        case .saleNotFinished:
            Problem(
                .notCertifiable,
                "The sale isn't finished. End it, or wait until it is sold out or off sale.")
        case .saleNotRecorded:
            Problem(
                .notCertifiable,
                "This sale has no record of its opening, limits and turns. An earlier version "
                    + "created the event, or the event is being deleted.")
        case .tooMany:
            Problem(
                .limitExceeded,
                "An event can have at most \(IssueCertificate.countMax) certificates.")
        case .notFound:
            Problem(.notFound, "There is no such certificate, or its event has been deleted.")
        }
    }
}
