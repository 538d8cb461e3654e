public import Foundation

/// A guest who may enter.
public struct Admission: Decodable, Hashable, Sendable {
    public let seat: String
    public let ticketType: String?
    public let holder: Guest?
    public let admittedAt: Date
    public let gate: String?

    public struct Guest: Decodable, Hashable, Sendable {
        public let name: String?
    }

    private enum CodingKeys: String, CodingKey {
        case holder, gate
        case seat = "seat_id"
        case ticketType = "ticket_type"
        case admittedAt = "admitted_at"
    }
}

/// A valid ticket that matches a search.
public struct FoundTicket: Decodable, Hashable, Sendable {
    public let code: String
    public let seat: String
    public let ticketType: String?
    public let holder: Admission.Guest?
    public let admittedAt: Date?
    public let gate: String?
    public let lastAdmittedAt: Date?

    private enum CodingKeys: String, CodingKey {
        case code, holder, gate
        case seat = "seat_id"
        case ticketType = "ticket_type"
        case admittedAt = "admitted_at"
        case lastAdmittedAt = "last_admitted_at"
    }
}

/// How many guests are inside.
public struct Attendance: Decodable, Hashable, Sendable {
    public let tickets: Int
    public let admitted: Int
    public let checkedOut: Int
    public let sections: [SectionCounts]
    public let duplicates: [WrongAdmission]
    public let cancelled: [WrongAdmission]

    public struct SectionCounts: Decodable, Hashable, Sendable {
        public let id: String
        public let tickets: Int
        public let admitted: Int
        public let checkedOut: Int

        private enum CodingKeys: String, CodingKey {
            case id, tickets, admitted
            case checkedOut = "checked_out"
        }
    }

    /// A used or cancelled ticket that an offline scanner has admitted.
    public struct WrongAdmission: Decodable, Hashable, Sendable {
        public let seat: String
        public let admissions: [Scan]

        private enum CodingKeys: String, CodingKey {
            case admissions
            case seat = "seat_id"
        }
    }

    public struct Scan: Decodable, Hashable, Sendable {
        public let admittedAt: Date?
        public let gate: String?
        public let scanID: String?

        private enum CodingKeys: String, CodingKey {
            case gate
            case admittedAt = "admitted_at"
            case scanID = "scan_id"
        }
    }

    private enum CodingKeys: String, CodingKey {
        case tickets, admitted, sections, duplicates, cancelled
        case checkedOut = "checked_out"
    }
}
