import HTTPProtocol
import Inventory
import NodeCore
import Primitives

// The JSON responses for the door, where scanners check guests in. The API calls a check-in an
// admission.

extension Schema {
    static let ticketCode = Schema.string.withExample("7G2KQ9XA41MZC8RT5VW0")
}

extension NamedSchema {
    static let seatTicket = ResponseBody<(seat: SeatName, code: TicketCode)>("SeatTicket") {
        ticket, fields in
        fields.always("seat_id", ticket?.seat)
        fields.always("code", ticket?.code.text, as: .ticketCode)
    }

    /// The response to a scan. A single scan fills the first set of fields. A batch of scans that
    /// were made offline gets the number admitted and the conflicts instead.
    static let admission = ResponseBody<DoorOutcome>("Admission") { outcome, fields in
        var guest: (seat: String, checkIn: CheckIn, type: String?, name: String?)?
        var scans: [(code: String, verdict: ScanVerdict)]?
        if case .verdict(.admitted(let seat, let checkIn, let type, let annotations)) = outcome {
            guest = (seat, checkIn, type, annotations.holder?.name)
        }
        if case .verdicts(let verdicts) = outcome { scans = verdicts }
        fields.when(guest != nil) {
            $0.always("seat_id", guest?.seat)
            $0.nullable("ticket_type", guest?.type)
            $0.nullable("holder", guest?.name, .guest)
            $0.always("admitted_at", guest?.checkIn.at)
            $0.nullable("gate", guest?.checkIn.gate)
        }
        let conflicts = scans?.filter { $0.verdict.refusal != nil } ?? []
        fields.optional("admitted", scans.map { $0.count - conflicts.count })
        // A conflict is a scan of the batch whose ticket was used, cancelled or unknown.
        fields.when(scans != nil) { $0.list("conflicts", conflicts, .scanConflict) }
    }

    /// The ticket's holder, with only a name, because the door needs no email address.
    private static let guest = ResponseBody<String> { name, fields in fields.optional("name", name)
    }

    static let scanConflict = ResponseBody<(code: String, verdict: ScanVerdict)>(
        "AdmissionConflict"
    ) { scan, fields in
        let refusal = scan?.verdict.refusal
        fields.always("code", scan?.code)
        fields.always(
            "problem", refusal?.problem.code.rawValue,
            as: .oneOf(["already_admitted", "ticket_cancelled", "not_found"]))
        fields.nullable("seat_id", refusal?.seat)
        fields.timeAndGate(of: refusal?.first)
    }

    /// How many guests are inside, and which tickets were admitted twice or although cancelled.
    static let attendance = ResponseBody<Attendance>("Attendance") { all, fields in
        let name = { (row: CheckInRow) in all.map { SeatName(seat: row.seat, layout: $0.layout) } }
        let sections = all.map { Array(zip($0.layout.sections.map(\.id), $0.sections)) }
        fields.always("tickets", all?.sections.reduce(0) { $0 + $1.tickets })
        fields.always("admitted", all?.sections.reduce(0) { $0 + $1.admitted })
        fields.always("checked_out", all?.sections.reduce(0) { $0 + $1.checkedOut })
        fields.list("sections", sections, .sectionAttendance)
        fields.list(
            "duplicates", all?.duplicates.map { (name($0), $0.conflicting) }, .duplicateAdmission)
        fields.list("cancelled", all?.voids.map { (name($0), $0.voids) }, .duplicateAdmission)
    }

    static let sectionAttendance = ResponseBody<(String, Attendance.Counts)>("SectionAttendance") {
        subject, fields in
        let (section, counts) = (subject?.0, subject?.1)
        fields.always("id", section)
        fields.always("tickets", counts?.tickets)
        fields.always("admitted", counts?.admitted)
        fields.always("checked_out", counts?.checkedOut)
    }

    static let duplicateAdmission = ResponseBody<(seat: SeatName?, checkIns: [CheckIn])>(
        "DuplicateAdmission"
    ) { duplicate, fields in
        fields.always("seat_id", duplicate?.seat)
        fields.list("admissions", duplicate?.checkIns, .checkIn)
    }

    private static let checkIn = ResponseBody<CheckIn> { checkIn, fields in
        fields.timeAndGate(of: checkIn)
        fields.nullable("scan_id", checkIn?.scanID)
    }

    /// A ticket in the list that scanners download for working offline. It has the digest of the
    /// code, not the code.
    static let ticketDigest = ResponseBody<ListedTicket>("TicketDigest") { listed, fields in
        fields.always("digest", listed?.ticket.code.digest)
        fields.include(listed, .listedTicket)
    }

    /// A ticket that a search by the guest's name has found. It has the code itself.
    static let foundTicket = ResponseBody<ListedTicket>("FoundTicket") { listed, fields in
        fields.always("code", listed?.ticket.code.text, as: .ticketCode)
        fields.nullable("holder", listed?.ticket.name, .guest)
        fields.include(listed, .listedTicket)
    }

    private static let listedTicket = ResponseBody<ListedTicket> { listed, fields in
        fields.always("seat_id", listed?.seat)
        fields.nullable("ticket_type", listed?.ticket.type)
        fields.timeAndGate(of: listed?.ticket.inside)
        fields.nullable("last_admitted_at", listed?.ticket.lastVisit?.at)
    }

    static let ticketDigestPage = ticketDigest.page("TicketDigestPage")
    static let foundTicketPage = foundTicket.page("FoundTicketPage")

    static let ticketEvent = ResponseBody<EventView>("TicketEvent") { view, fields in
        fields.always("event_id", view?.content.event.event)
        fields.always("name", view?.content.event.name.visible)
        fields.always("starts_at", view?.content.event.startsAt)
        fields.nullable("time_zone", view?.venueLocation?.timeZone)
    }
}

typealias ListedTicket = (ticket: TicketPage.Ticket, seat: SeatName)

extension BodyWriter {
    fileprivate mutating func timeAndGate(of checkIn: CheckIn?) {
        nullable("admitted_at", checkIn?.at)
        nullable("gate", checkIn?.gate)
    }
}

extension ScanVerdict {
    /// Why the guest isn't admitted, with the seat and the earlier check-in. Nil if they are.
    fileprivate var refusal: (problem: Problem, seat: String?, first: CheckIn?)? {
        switch self {
        case .admitted: nil
        case .alreadyAdmitted(let seat, let first):
            (Problem(.alreadyAdmitted, "This ticket has already been admitted."), seat, first)
        case .cancelled(let seat):
            (Problem(.ticketCancelled, "This ticket was cancelled or exchanged."), seat, nil)
        case .unknown: (Problem(.notFound, "This event has no ticket with this code."), nil, nil)
        }
    }
}

extension Rendering {
    /// The response to a scan. A single scan that is rejected gets an error with the seat and the
    /// earlier check-in. A batch always gets 200, and lists its rejected scans in the body.
    func door(_ outcome: DoorOutcome) -> HTTPResponse {
        guard case .verdict(let verdict) = outcome, let refusal = verdict.refusal else {
            return uncached(.admission, outcome)
        }
        var problem = refusal.problem
        if let seat = refusal.seat {
            problem.members = [JSONValue.Member("seat_id", .string(seat))]
        }
        if let first = refusal.first {
            problem.members += [
                JSONValue.Member("admitted_at", .string(first.at.text)),
                JSONValue.Member("gate", first.gate.map { .string($0) } ?? .null),
            ]
        }
        return incoming.problemResponse(problem)
    }

    func tickets(_ page: TicketPage) -> HTTPResponse {
        let tickets: [ListedTicket] = page.tickets.map {
            ($0, SeatName(seat: $0.seat, layout: page.layout))
        }
        return uncached(
            incoming.endpoint == .searchTickets ? .foundTicketPage : .ticketDigestPage,
            (tickets, page.next.map(OffsetCursor.text)))
    }
}
