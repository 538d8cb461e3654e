public import Foundation

/// Why a request was refused. Nothing was done.
public struct Problem: Error, Decodable, Hashable, Sendable {
    /// For programs, such as `seats_unavailable`.
    public let code: String
    public let status: Int
    /// For people.
    public let detail: String
    /// The seats that are already taken.
    public let conflicts: [Conflict]?
    /// Why a payment was declined.
    public let reason: String?
    /// The order that has replaced this one.
    public let movedTo: String?
    /// The first scan of a ticket that is in use.
    public let admittedAt: Date?
    public let gate: String?
    /// The hold's present price, if the code is `amount_changed`.
    public let amount: Int64?
    public let currency: String?

    private enum CodingKeys: String, CodingKey {
        case code, status, detail, conflicts
        case reason, gate, amount, currency
        case movedTo = "moved_to"
        case admittedAt = "admitted_at"
    }

    /// A seat that isn't available.
    public struct Conflict: Decodable, Hashable, Sendable {
        public let seat: String
        /// `held`, `booked` or `blocked`.
        public let state: String

        private enum CodingKeys: String, CodingKey {
            case seat = "seat_id"
            case state
        }
    }
}

/// The time limit passed before any node reported the request's outcome. It may have taken effect.
public struct NoAnswer: Error, Hashable, Sendable {}
