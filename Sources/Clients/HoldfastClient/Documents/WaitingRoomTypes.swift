public import Foundation

/// The state of an event's line.
public struct WaitingRoom: Decodable, Hashable, Sendable {
    /// `open`, `paused`, `off` or `sold_out`.
    public let state: String
    public let serving: Int
    public let joined: Int
    public let ratePerSecond: Int
    public let remaining: Int
    public let rejoin: Bool
    public let prices: [Price]
    public let draw: Draw?
    public let activeMax: Int?
    public let sessionSeconds: Int?
    public let admitted: Int?

    public struct Price: Decodable, Hashable, Sendable {
        public let amount: Int64
        public let remaining: Int
    }

    public struct Draw: Decodable, Hashable, Sendable {
        public let commitment: String
        public let secret: String?
        public let beacon: Beacon?
        public let entries: Int?
        public let entriesDigest: String?
        public let closedAt: Date?
        public let restsOn: String?

        private enum CodingKeys: String, CodingKey {
            case commitment, secret, beacon, entries
            case entriesDigest = "entries_digest"
            case closedAt = "closed_at"
            case restsOn = "rests_on"
        }
    }

    public struct Beacon: Decodable, Hashable, Sendable {
        public let chain: String
        public let round: Int64
        public let value: String?
    }

    private enum CodingKeys: String, CodingKey {
        case state, serving, joined, remaining, rejoin, prices, draw, admitted
        case ratePerSecond = "rate_per_second"
        case activeMax = "active_max"
        case sessionSeconds = "session_seconds"
    }
}

/// A buyer's place in the line.
public struct QueueTicket: Decodable, Hashable, Sendable {
    public let id: String
    /// `lobby`, `waiting`, `admitted` or `over`.
    public let state: String
    public let number: Int?
    public let ahead: Int?
    /// The shortest and the longest wait.
    public let waitSeconds: [Int]?
    public let admittedUntil: Date?
    public let queueState: String

    private enum CodingKeys: String, CodingKey {
        case state, number, ahead
        case id = "ticket"
        case waitSeconds = "wait_seconds"
        case admittedUntil = "admitted_until"
        case queueState = "queue_state"
    }
}
