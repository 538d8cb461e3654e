import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The routes for scanners at the door, which check guests in by their tickets' codes. The API
    /// calls a check-in an admission.
    static let door = RouteGroup(
        routes: [
            Route(
                .admitGuests, .post, "/events/{id}/admissions", for: .door,
                "Admit a guest, or report those admitted without a network", [.largeResponse],
                headers: [.idempotencyKey], body: .json(.scans), answers: [.json(.ok, .admission)],
                refusals: [.alreadyAdmitted, .ticketCancelled, .eventArchived, .limitExceeded]
            ) { request, _ throws(Problem) in
                let event: EventID = try request.id(.event)
                let body = try request.body(AdmissionBody())
                var scan = body.single.scan
                // A scan's id lets the core recognise a retry. The idempotency key can serve as
                // that id.
                if scan.id == nil { scan.id = try request.incoming.idempotencyKey()?.text }
                let command = AdmitGuests(
                    event: event, scans: body.batch?.map(\.fields.scan) ?? [scan],
                    isBatch: body.batch != nil)
                return .write(.feature(.door(.admit(command))))
            },
            Route(
                .letOut, .delete, "/events/{id}/admissions/{code}",
                [.id(EventID.self), .ticketCode], for: .door,
                "Let a guest go out and come back", answers: [.empty],
                refusals: [.ticketCancelled, .eventArchived]
            ) { request, _ throws(Problem) in
                let (event, code) = try request.incoming.eventAndName()
                return .write(.feature(.door(.letOut(LetOut(event: event, code: code.asCode)))))
            },
            Route(
                .readAttendance, .get, "/events/{id}/admissions", for: .door,
                "Count the guests who are inside", [.read, .largeResponse],
                answers: [.json(.ok, .attendance)], refusals: [.eventArchived]
            ) { request, _ throws(Problem) in
                try request.read(
                    .feature(.door(try request.id(.event), .attendance)), byDefault: .linearizable)
            },
            Route(
                .listTickets, .get, "/events/{id}/admissions/list", for: .door,
                "List the digests of an event's valid tickets", [.read, .largeResponse],
                query: [.orderFilter, .limit(ticketCounts), .cursor],
                answers: [.json(.ok, .ticketDigestPage)],
                refusals: [.eventArchived]
            ) { request, _ throws(Problem) in
                let query = try request.query()
                let all = DoorRead.tickets(
                    fromSeat: try query.cursor(OffsetCursor.skipped) ?? 0,
                    limit: try query.limit(ticketCounts) ?? ticketCounts.upperBound)
                let page = try query.filter("order_id").map(DoorRead.ticketsOfOrder) ?? all
                return try request.read(
                    .feature(.door(try request.id(.event), page)), query, byDefault: .linearizable)
            },
            Route(
                .searchTickets, .get, "/events/{id}/admissions/search", for: .door,
                "Find a guest's tickets by name", [.read, .largeResponse],
                query: [
                    DescribedParameter(
                        "q", .anyText(bytesMin: 1, bytesMax: QueryParameters.searchBytesMax)),
                    .cursor,
                ], answers: [.json(.ok, .foundTicketPage)], refusals: [.forbidden, .eventArchived]
            ) { request, _ throws(Problem) in
                // The response has tickets' codes, and a code is enough to get in. So a scanner's
                // API key may search only if it is limited to one event.
                let isDoorKeyForAllEvents =
                    request.incoming.role == .door && request.incoming.issued?.event == nil
                guard !isDoorKeyForAllEvents else {
                    throw Problem(.forbidden, "A door key needs an event_id to search.")
                }
                let query = try request.query()
                let search = try query.search()
                let skipped = try query.cursor(OffsetCursor.skipped) ?? 0
                // Without `q`, the search finds nobody, so all results are skipped.
                let page = DoorRead.search(
                    OrderSearch(search.text), skipped: search.words.isEmpty ? .max : skipped)
                return try request.read(
                    .feature(.door(try request.id(.event), page)), query, byDefault: .linearizable)
            },
            Route(
                .readTicketEvent, .get, "/events/{id}/admissions/{code}",
                [.id(EventID.self), .ticketCode], for: .door,
                "Find out which event a ticket is for", [.read],
                answers: [.json(.ok, .ticketEvent)], refusals: [.eventArchived]
            ) { request, _ throws(Problem) in
                let (event, code) = try request.incoming.eventAndName()
                return try request.read(
                    .feature(.door(event, .event(ofCode: code.asCode))), byDefault: .linearizable)
            },
        ],
        documents: [
            .scans, .offlineScan, .admission, .scanConflict, .attendance, .sectionAttendance,
            .duplicateAdmission, .ticketDigest, .ticketDigestPage, .seatTicket, .foundTicket,
            .foundTicketPage, .ticketEvent,
        ],
        response: { answer, rendering in
            switch answer {
            case .outcome(.feature(.door(let outcome))): rendering.door(outcome)
            case .feature(.attendance(let attendance)): rendering.uncached(.attendance, attendance)
            case .feature(.tickets(let page)): rendering.tickets(page)
            case .feature(.eventOfTicket(let event)): rendering.uncached(.ticketEvent, event)
            default: nil
            }
        })

    private static let ticketCounts = 1...2_000
}

/// The fields of one scan.
private struct ScanFields {
    /// The limit for a code, a gate's name and a scan's id, so that a whole batch of scans fits
    /// into one entry of the log.
    static let bytesMax = 64

    var code: String?
    var gate: String?
    var id: String?
    var admittedAt: WallTime?

    mutating func visit(_ fields: inout BodyReader) {
        let short = TextKind.text(.text(bytesMin: 0, bytesMax: Self.bytesMax))
        fields.optional("code", &code, .text(.ticketCode))
        fields.nullable("gate", &gate, short)
        fields.nullable("scan_id", &id, short)
        fields.nullable("admitted_at", &admittedAt, .time)
    }

    /// - Parameter path: the prefix of the fields' names in errors, such as `admissions[3].`.
    func check(in path: String) throws(Problem) {
        guard code != nil else { throw .invalid("\(path)code", "is missing") }
        for case (let name, let text?) in [("gate", gate), ("scan_id", id)] where !text.isEmpty {
            try FieldRule.requireID(text, path + name)
            guard text.utf8.count <= Self.bytesMax else {
                throw .invalid(path + name, "must have at most \(Self.bytesMax) bytes")
            }
        }
    }

    var scan: Scan {
        Scan(
            code: code?.asCode ?? "", gate: gate == "" ? nil : gate, id: id == "" ? nil : id,
            at: admittedAt)
    }
}

extension String {
    /// The text as a ticket's code, or empty if it is too long. A camera reads any QR code, so a
    /// long text counts as an unknown ticket, not as a bad request.
    fileprivate var asCode: String {
        let text = normalized
        return text.utf8.count <= ScanFields.bytesMax ? text : ""
    }
}

private struct OfflineScan: RequestBody {
    var fields = ScanFields()

    mutating func visitFields(_ visitor: inout BodyReader) { fields.visit(&visitor) }
}

/// The body of `POST /events/{id}/admissions`: one scan, or a batch that was made offline.
private struct AdmissionBody: RequestBody {
    var single = ScanFields()
    var batch: [OfflineScan]?

    mutating func visitFields(_ fields: inout BodyReader) {
        single.visit(&fields)
        fields.optional(
            "admissions", &batch, .objects(OfflineScan(), .offlineScan, 0...AdmitGuests.scansMax))
    }

    mutating func check() throws(Problem) {
        guard let scans = batch else { return try single.check(in: "") }
        let ofOneScan = [
            ("code", single.code != nil), ("scan_id", single.id != nil),
            ("admitted_at", single.admittedAt != nil),
        ]
        for (name, isSent) in ofOneScan where isSent {
            throw .unprocessable(name, "can't be sent with admissions")
        }
        guard scans.count <= AdmitGuests.scansMax else {
            throw Problem(
                .limitExceeded, field: "admissions", "exceeds the limit of \(AdmitGuests.scansMax)")
        }
        for index in scans.indices {
            var fields = scans[index].fields
            // A `gate` beside `admissions` applies to every scan that names none.
            fields.gate = fields.gate ?? single.gate
            try fields.check(in: "admissions[\(index)].")
            guard fields.admittedAt != nil else {
                throw .invalid("admissions[\(index)].admitted_at", "is missing")
            }
            batch?[index].fields = fields
        }
    }
}

extension NamedSchema {
    fileprivate static let scans = NamedSchema(
        "AdmissionRequest",
        examples: [
            ("scan", #"{"code": "7G2KQ9XA41MZC8RT5VW0", "gate": "North"}"#),
            (
                "offline",
                #"""
                {"admissions": [{"code": "7G2KQ9XA41MZC8RT5VW0", "gate": "North",
                 "admitted_at": "2027-01-16T18:41:07Z"}]}
                """#
            ),
        ]
    ) { _ in AdmissionBody().schema.withEither("code", "admissions") }

    fileprivate static let offlineScan = NamedSchema("OfflineAdmission") { _ in
        OfflineScan().schema.requiring("code").requiring("admitted_at")
    }
}
