import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension Schema {
    static let ticketCode = Schema.word.such(as: "7G2KQ9XA41MZC8RT5VW0")
}

extension NamedSchema {
    static let seatTicket = NamedSchema(
        "SeatTicket", [.always("seat_id", .word), .always("code", .ticketCode)])

    /// One scan gets the first five fields, and a list of scans gets the other two.
    static let admission = NamedSchema(
        "Admission",
        [
            .maybe("seat_id", .word), .maybe("ticket_type", .word.orNull),
            .maybe("holder", .object([.maybe("name", .word)]).orNull),
            .maybe("admitted_at", .time), .maybe("gate", .word.orNull), .maybe("admitted", .count),
            .maybe("conflicts", .list(of: .named(.scanConflict))),
        ])

    static let scanConflict = NamedSchema(
        "AdmissionConflict",
        [
            .always("code", .word),
            .always("problem", .oneOf(["already_admitted", "ticket_cancelled", "not_found"])),
            .always("seat_id", .word.orNull),
        ] + timeAndGate)

    static let attendance = NamedSchema(
        "Attendance",
        [
            .always("tickets", .count), .always("admitted", .count),
            .always("checked_out", .count),
            .always("sections", .list(of: .named(.sectionAttendance))),
            .always("duplicates", .list(of: .named(.duplicateAdmission))),
            .always("cancelled", .list(of: .named(.duplicateAdmission))),
        ])

    static let sectionAttendance = NamedSchema(
        "SectionAttendance",
        [
            .always("id", .word), .always("tickets", .count), .always("admitted", .count),
            .always("checked_out", .count),
        ])

    static let duplicateAdmission = NamedSchema(
        "DuplicateAdmission",
        [
            .always("seat_id", .word),
            .always(
                "admissions", .list(of: .object(timeAndGate + [.always("scan_id", .word.orNull)]))),
        ])

    static let ticketDigest = NamedSchema(
        "TicketDigest",
        [
            .always("digest", .word.saying("The first 16 hex digits of the code's SHA-256."))
        ] + listedTicket)

    static let ticketDigestPage = NamedSchema("TicketDigestPage", pageOf: .ticketDigest)

    static let foundTicket = NamedSchema(
        "FoundTicket",
        [.always("code", .ticketCode), .always("holder", .object([.maybe("name", .word)]).orNull)]
            + listedTicket)

    static let foundTicketPage = NamedSchema("FoundTicketPage", pageOf: .foundTicket)

    static let ticketEvent = NamedSchema(
        "TicketEvent",
        [
            .always("event_id", .id(EventID.self)), .always("name", .word),
            .always("starts_at", .time), .always("time_zone", .word.orNull),
        ])

    private static let listedTicket: [Schema.Field] =
        [
            .always("seat_id", .word), .always("ticket_type", .word.orNull),
            .always("last_admitted_at", .time.orNull),
        ] + timeAndGate

    private static let timeAndGate: [Schema.Field] = [
        .always("admitted_at", .time.orNull), .always("gate", .word.orNull),
    ]
}

extension OrderView {
    func writeTickets(to order: inout JSONObjectWriter) {
        order.array("tickets") { list in
            for (seat, code) in tickets {
                list.object { ticket in
                    ticket.field("seat_id", SeatName(seat: seat, layout: event.content.layout))
                    ticket.field("code", code.text)
                }
            }
        }
    }
}

extension JSONObjectWriter {
    fileprivate mutating func timeAndGate(of admission: CheckIn?) {
        field("admitted_at", admission.map { Timestamp($0.at) })
        field("gate", admission?.gate)
    }

    /// The door needs no email address.
    fileprivate mutating func holder(named name: String?) {
        if let name {
            object("holder") { $0.field("name", name) }
        } else {
            field("holder", String?.none)
        }
    }
}

extension ScanVerdict {
    /// Nil if the guest is admitted.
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
    func door(_ outcome: DoorOutcome) -> HTTPResponse? {
        switch outcome {
        case .verdict(.admitted(let seat, let admission, let type, let annotations)):
            return uncached { body in
                body.field("seat_id", seat)
                body.field("ticket_type", type)
                body.holder(named: annotations.holder?.name)
                body.timeAndGate(of: admission)
            }
        case .verdict(let verdict):
            return verdict.refusal.map { problem, seat, first in
                var problem = problem
                if let seat { problem.members = [JSONValue.Member("seat_id", .string(seat))] }
                if let first {
                    problem.members += [
                        JSONValue.Member("admitted_at", .string(Timestamp(first.at).text)),
                        JSONValue.Member("gate", first.gate.map { .string($0) } ?? .null),
                    ]
                }
                return exchange.problemResponse(problem)
            }
        case .verdicts(let verdicts): return report(verdicts)
        }
    }

    private func report(_ verdicts: [(code: String, verdict: ScanVerdict)]) -> HTTPResponse {
        let conflicts = verdicts.compactMap { code, verdict in verdict.refusal.map { (code, $0) } }
        return uncached { body in
            body.field("admitted", verdicts.count - conflicts.count)
            body.array("conflicts") { list in
                for (code, refusal) in conflicts {
                    list.object { conflict in
                        conflict.field("code", code)
                        conflict.field("problem", refusal.problem.code.rawValue)
                        conflict.field("seat_id", refusal.seat)
                        conflict.timeAndGate(of: refusal.first)
                    }
                }
            }
        }
    }

    func attendance(_ attendance: Attendance) -> HTTPResponse {
        uncached { body in
            body.field("tickets", attendance.sections.reduce(0) { $0 + $1.tickets })
            body.field("admitted", attendance.sections.reduce(0) { $0 + $1.admitted })
            body.field("checked_out", attendance.sections.reduce(0) { $0 + $1.checkedOut })
            body.array("sections") { list in
                for (section, counts) in zip(attendance.layout.sections, attendance.sections) {
                    list.object { object in
                        object.field("id", section.id)
                        object.field("tickets", counts.tickets)
                        object.field("admitted", counts.admitted)
                        object.field("checked_out", counts.checkedOut)
                    }
                }
            }
            body.array("duplicates") { list in
                for row in attendance.duplicates {
                    list.object { row.write(row.conflicting, to: &$0, attendance.layout) }
                }
            }
            body.array("cancelled") { list in
                for row in attendance.voids {
                    list.object { row.write(row.voids, to: &$0, attendance.layout) }
                }
            }
        }
    }

    func tickets(_ tickets: TicketPage) -> HTTPResponse {
        page(tickets.tickets, next: tickets.next.map(EventOrderCursor.text)) { ticket, object in
            if exchange.endpoint == .searchTickets {
                object.field("code", ticket.code.text)
                object.holder(named: ticket.name)
            } else {
                object.field("digest", ticket.code.digest)
            }
            object.field("seat_id", SeatName(seat: ticket.seat, layout: tickets.layout))
            object.field("ticket_type", ticket.type)
            object.timeAndGate(of: ticket.inside)
            object.field("last_admitted_at", ticket.lastVisit.map { Timestamp($0.at) })
        }
    }

    func ticketEvent(_ view: EventView) -> HTTPResponse {
        uncached { body in
            body.field("event_id", view.content.event.event)
            body.field("name", view.content.event.name.visible)
            body.field("starts_at", Timestamp(view.content.event.startsAt))
            body.field("time_zone", view.place?.timeZone)
        }
    }
}

extension CheckInRow {
    fileprivate func write(
        _ admissions: [CheckIn], to conflict: inout JSONObjectWriter, _ layout: Layout
    ) {
        conflict.field("seat_id", SeatName(seat: seat, layout: layout))
        conflict.array("admissions") { list in
            for admission in admissions {
                list.object { object in
                    object.timeAndGate(of: admission)
                    object.field("scan_id", admission.scanID)
                }
            }
        }
    }
}
