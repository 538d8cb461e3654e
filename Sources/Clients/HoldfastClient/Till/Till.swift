import Foundation

/// Your database and your payment provider, for `takePayment` and `payRefunds`. After any error,
/// the step is repeated later. The manual's `Reference/MoneySteps.md` explains the steps.
public protocol Till: Sendable {
    /// Returns the record with this key, or nil if there is none.
    func load(_ key: String) async throws -> TillRecord?
    /// Stores the record durably, in place of an older revision.
    /// - Returns: false if its `key` already has this `revision` or a higher one. In that case,
    ///   store nothing.
    func save(_ record: TillRecord) async throws -> Bool
    /// The records of this `kind` that aren't done.
    func unfinished(_ kind: String) async throws -> [TillRecord]
    /// Takes `amount` with the purchase's `key` as the idempotency key. Returns the charge's id.
    func charge(_ sale: Sale) async throws -> String
    /// The id of the charge that has succeeded for the purchase's `key`, however long ago. Throw
    /// while a payment is pending. Nil means that no money is on its way.
    func findCharge(_ sale: Sale) async throws -> String?
    /// Gives `amount` of `charge` back, with `key` as the idempotency key.
    func refund(_ amount: Int64, _ currency: String, of charge: String, key: String) async throws
    /// The amount of each refund of this charge by its key, unless it has failed.
    func findRefunds(of charge: String) async throws -> [String: Int64]
}

/// One row of a till's table.
public struct TillRecord: Codable, Hashable, Sendable {
    /// The primary key.
    public var key: String
    /// `sale`, `refund` or `payment`.
    public var kind: String
    /// Grows by one with each save, so that two processes can't overwrite each other.
    public var revision: Int
    /// Whether all steps are finished. Records that aren't done must be continued.
    public var isDone: Bool
    /// The client's own state. Store it unchanged.
    public var json: String

    /// Creates a record from a row of your table.
    public init(key: String, kind: String, revision: Int, isDone: Bool, json: String) {
        self.key = key
        self.kind = kind
        self.revision = revision
        self.isDone = isDone
        self.json = json
    }

    /// The sale, or nil if the record is of another kind. To continue an unfinished sale, pass its
    /// `purchase` to `takePayment`.
    public var sale: Sale? { get throws { try value(ofKind: "sale") } }

    func value<Value: Decodable>(ofKind kind: String) throws -> Value? {
        self.kind == kind ? try decoded(Data(json.utf8)) as Value : nil
    }
}

/// One attempt to pay for a hold.
public struct Purchase: Codable, Hashable, Sendable {
    /// Identifies this attempt. It must be as hard to guess as a UUID. After a decline, use a new
    /// key.
    public var key: String
    /// Your id for the buyer. The sale fails if the hold belongs to another user.
    public var user: String
    /// The hold's id.
    public var hold: String
    /// The price that the buyer was shown.
    public var expectedAmount: Int64?
    /// The order's reference.
    public var reference: String?
    /// Saved for your `charge`, such as the token of a card.
    public var details: [String: String]
    /// How long the seats wait for the charge, up to a week. Nil keeps them until the sale ends.
    public var lockSeconds: Int?

    static let lockSecondsMax = 7 * 24 * 3_600

    /// Each argument sets the property of the same name.
    public init(
        key: String, user: String, hold: String, expectedAmount: Int64? = nil,
        reference: String? = nil, details: [String: String] = [:]
    ) {
        self.key = key
        self.user = user
        self.hold = hold
        self.details = details
        self.expectedAmount = expectedAmount
        self.reference = reference
    }
}

/// How far a purchase has got.
public struct Sale: Codable, Hashable, Sendable {
    /// The steps of a sale, which ends as `sold` or `undone`. See `Reference/MoneySteps.md`.
    public enum Step: String, Codable, Sendable {
        case holding, locking, charging, booking, undoing, sold, undone
    }

    /// The purchase that began the sale.
    public let purchase: Purchase
    /// The step that comes next, or the result.
    public internal(set) var step = Step.holding
    /// The amount to charge, in minor units.
    public internal(set) var amount: Int64 = 0
    /// The ISO 4217 code of `amount`.
    public internal(set) var currency = ""
    /// The cluster's id. Nil until the sale has learned it.
    public internal(set) var eventID, orderID, paymentID: String?
    /// The id that your `charge` has returned.
    public internal(set) var charge: String?
    /// Why the sale is undone.
    public internal(set) var failure: String?
    /// Whether the cluster has refused to book the charge. The client then returns the money
    /// through your `refund`, and the ledger shows neither the charge nor the refund.
    public internal(set) var isUnbooked = false
    var staffReport: StaffReport?
    /// True if the charge came after another process had ended the sale.
    var isChargeLate: Bool?
}

/// The reference and the seats with which staff have reported a sale's payment before the sale did.
/// The cluster then knows the charge by that reference.
struct StaffReport: Codable, Hashable, Sendable {
    let reference: String
    let seats: [String]
}

/// Throw it in `charge` if no money was taken, and none will be.
public struct Declined: Error, Sendable {
    /// Creates the error.
    public init() {}
}

/// Why `takePayment` or `payRefunds` can't go on, although the cluster has answered.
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
    var chargeAmount: Int64?
    /// The `StaffReport`'s reference, if there is one.
    var reference: String?
}

extension OwnPayment {
    private enum ManualKeys: String, CodingKey {
        case eventID = "event_id"
        case orderID = "order_id"
        case chargeAmount = "charge_amount"
    }

    /// Reads the names that this client saves, and those of a record that follows the manual.
    init(from decoder: any Decoder) throws {
        let own = try decoder.container(keyedBy: CodingKeys.self)
        let manual = try decoder.container(keyedBy: ManualKeys.self)
        func id(_ key: CodingKeys, or other: ManualKeys) throws -> String {
            try manual.decodeIfPresent(String.self, forKey: other)
                ?? own.decode(String.self, forKey: key)
        }
        charge = try own.decode(String.self, forKey: .charge)
        eventID = try id(.eventID, or: .eventID)
        orderID = try id(.orderID, or: .orderID)
        chargeAmount =
            try manual.decodeIfPresent(Int64.self, forKey: .chargeAmount)
            ?? own.decodeIfPresent(Int64.self, forKey: .chargeAmount)
        reference = try own.decodeIfPresent(String.self, forKey: .reference)
    }
}

/// What is left of a charge's amount after these refunds, but at least zero.
func remainder(of amount: Int64, after refunds: [String: Int64]) -> Int64 {
    refunds.values.reduce(max(0, amount)) { $0 - min($0, max(0, $1)) }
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

    /// The event's succeeded payments with one of these references. If a restore from a backup has
    /// lost an order, an operator's repair books it again with new ids, but with the same
    /// reference. A payment that had no reference gets the lost order's id as one.
    func orders(
        paidBy references: [String?], at event: String,
        where accepts: (Order.Payment, Order) -> Bool = { _, _ in true }
    ) async throws -> [(Order, Order.Payment)] {
        let wanted = Set<String>(references.compactMap { $0 })
        func read(_ events: [String], _ text: String?) async throws -> [(Order, Order.Payment)] {
            let query = ["consistency": "linearizable", "q": text]
            var orders: [Order] = []
            do {
                for id in events {
                    orders += try await readAll(["events", id, "orders"], query: query) as [Order]
                }
            } catch let problem as Problem where text != nil && problem.code == "invalid_field" {
                // The reference has too many words for a search.
            }
            return orders.flatMap { order in
                (order.payments ?? [])
                    .filter { $0.status == "succeeded" && wanted.contains($0.reference ?? "") }
                    .filter { accepts($0, order) }
                    .map { (order, $0) }
            }
        }
        func search(_ events: [String]) async throws -> [(Order, Order.Payment)] {
            var found: [(Order, Order.Payment)] = []
            for text in wanted.sorted() { found += try await read(events, text) }
            // Nodes before 0.6.0 don't search payments, and an empty result makes money go back.
            return found.isEmpty ? try await read(events, nil) : found
        }
        do {
            return try await search([event])
        } catch let problem as Problem where problem.code == "not_found" {
            // The event itself may have been lost, and created again.
            let all: [Event] = try await readAll(["events"], query: ["consistency": "linearizable"])
            return try await search(all.map(\.id))
        }
    }
}
