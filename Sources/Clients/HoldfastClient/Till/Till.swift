import Foundation

/// Your database and your payment provider, for `takePayment` and `payRefunds`. After any error,
/// the step is repeated later. The manual's `Reference/MoneySteps.md` explains the steps.
public protocol Till: Sendable {
    func load(_ key: String) async throws -> TillRecord?
    /// Stores the record for good, unless its `key` has this `revision` or a higher one already.
    func save(_ record: TillRecord) async throws -> Bool
    /// The records of this `kind` that aren't done.
    func unfinished(_ kind: String) async throws -> [TillRecord]
    /// Takes `amount` with the purchase's `key` as the idempotency key. Returns the charge's id.
    func charge(_ sale: Sale) async throws -> String
    /// The id of the charge that has succeeded for the purchase's `key`, however long ago.
    func findCharge(_ sale: Sale) async throws -> String?
    /// Gives `amount` of `charge` back, with `key` as the idempotency key.
    func refund(_ amount: Int64, _ currency: String, of charge: String, key: String) async throws
    /// The amount of each refund of this charge by its key, however long ago.
    func findRefunds(of charge: String) async throws -> [String: Int64]
}

/// One row of a till's table.
public struct TillRecord: Codable, Hashable, Sendable {
    public var key: String
    /// `sale`, `refund` or `payment`.
    public var kind: String
    public var revision: Int
    public var isDone: Bool
    public var json: String

    public init(key: String, kind: String, revision: Int, isDone: Bool, json: String) {
        (self.key, self.kind, self.revision) = (key, kind, revision)
        (self.isDone, self.json) = (isDone, json)
    }

    /// Nil unless the record is a sale. Its `purchase` continues it.
    public var sale: Sale? { get throws { try value(ofKind: "sale") } }

    func value<Value: Decodable>(ofKind kind: String) throws -> Value? {
        self.kind == kind ? try decoded(Data(json.utf8)) as Value : nil
    }
}

/// One attempt to pay for a hold.
public struct Purchase: Codable, Hashable, Sendable {
    /// As hard to guess as a UUID. After a decline, take a new one.
    public var key: String
    public var user, hold: String
    /// The price that the buyer was shown.
    public var expectedAmount: Int64?
    /// The order's reference.
    public var reference: String?
    /// Saved for your `charge`, such as the token of a card.
    public var details: [String: String]

    public init(
        key: String, user: String, hold: String, expectedAmount: Int64? = nil,
        reference: String? = nil, details: [String: String] = [:]
    ) {
        (self.key, self.user, self.hold, self.details) = (key, user, hold, details)
        (self.expectedAmount, self.reference) = (expectedAmount, reference)
    }
}

/// How far a purchase has got.
public struct Sale: Codable, Hashable, Sendable {
    public enum Step: String, Codable, Sendable {
        case holding, locking, charging, booking, undoing, sold, undone
    }

    public let purchase: Purchase
    public internal(set) var step = Step.holding
    public internal(set) var amount: Int64 = 0
    public internal(set) var currency = ""
    public internal(set) var eventID, orderID, paymentID: String?
    /// The id that your `charge` has returned.
    public internal(set) var charge: String?
    /// Why the sale is undone.
    public internal(set) var failure: String?
    /// Whether the ledger has refused the charge, which has then gone back without a refund there.
    public internal(set) var isUnbooked = false
    var staffReport: StaffReport?
}

/// How the ledger knows a charge that staff have reported first.
struct StaffReport: Codable, Hashable, Sendable {
    let reference: String
    let seats: [String]
}

/// Throw it in `charge` if no money was taken, and none will be.
public struct Declined: Error, Sendable {
    public init() {}
}

public enum TillError: Error, Sendable {
    /// The key is empty, or belongs to another purchase.
    case invalidKey
    /// `charge` must return 1 to 128 ASCII characters.
    case invalidCharge
    /// `payRefunds` needs nodes of version 0.5.0 or later.
    case nodesTooOld
}

/// A charge, and the order that it has paid.
struct OwnPayment: Codable {
    var charge, eventID, orderID: String
    /// That of a `StaffReport`.
    var reference: String?
}

extension Till {
    /// Returns false if another process has saved the key since `revision`.
    func save(
        _ value: some Encodable, as kind: String, key: String, after revision: Int, isDone: Bool
    ) async throws -> Bool {
        let json = String(decoding: try JSONEncoder().encode(value), as: UTF8.self)
        return try await save(
            TillRecord(key: key, kind: kind, revision: revision + 1, isDone: isDone, json: json))
    }
}

extension HoldfastClient {
    /// A strict client would be refused until all nodes know `expected_amount`.
    var lenient: HoldfastClient {
        var client = self
        client.isStrict = false
        return client
    }

    /// An order with its history. Nil if the cluster doesn't know it.
    func findOrder<Document: Decodable>(_ id: String?) async throws -> Document? {
        guard let id else { return nil }
        do {
            let call = Call("GET", ["orders", id], query: ["expand": "history"])
            return try await document(call) as Document
        } catch let problem as Problem where problem.code == "not_found" {
            return nil
        }
    }

    /// The payments with one of these references, which a repair keeps when it gives new ids. A
    /// payment without a reference gets the id of its lost order as one.
    func orders(paidBy references: [String?], at event: String) async throws
        -> [(Order, Order.Payment)]
    {
        let wanted = Set<String>(references.compactMap { $0 })
        let query = ["consistency": "linearizable"]
        var orders: [Order] = []
        do {
            orders = try await readAll(["events", event, "orders"], query: query)
        } catch let problem as Problem where problem.code == "not_found" {
            // The event itself may have been lost, and created again.
            for event: Event in try await readAll(["events"], query: query) {
                orders +=
                    try await readAll(["events", event.id, "orders"], query: query) as [Order]
            }
        }
        return orders.flatMap { order in
            (order.payments ?? [])
                .filter { $0.status == "succeeded" && wanted.contains($0.reference ?? "") }
                .map { (order, $0) }
        }
    }
}
