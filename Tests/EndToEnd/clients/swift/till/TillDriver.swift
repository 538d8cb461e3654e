import Foundation
import HoldfastClient
import Synchronization

private let warnings = Mutex<[String]>([])

/// Makes the calls `takePayment` and `payRefunds` that arrive on standard input. remote.py has the
/// protocol.
@main
struct TillDriver {
    static func main() throws {
        var clients: [Int: HoldfastClient] = [:]
        while let line = readLine() {
            let message = try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [Any] ?? []
            guard let number = message[0] as? Int, let name = message[1] as? Int,
                let values = message[3] as? [Any]
            else { exit(2) }
            guard let client = clients[name] else {
                guard let node = (values[0] as? [String])?.first.flatMap(URL.init) else { exit(2) }
                clients[name] = HoldfastClient(node: node, key: values[1] as? String, strict: true)
                clients[name]?.onWarning = { text in warnings.withLock { $0.append(text) } }
                reply(number, ["result": true])
                continue
            }
            let purchase = (values.first as? [String: Any]).map {
                var purchase = Purchase(
                    key: $0["key"] as? String ?? "", user: $0["user_id"] as? String ?? "",
                    hold: $0["hold_id"] as? String ?? "",
                    expectedAmount: ($0["expected_amount"] as? Int).map(Int64.init))
                purchase.lockSeconds = $0["lock_seconds"] as? Int
                return purchase
            }
            let recheck = values.last as? Bool ?? false
            Task.detached { reply(number, await perform(client, purchase, recheck: recheck)) }
        }
    }
}

private func perform(_ client: HoldfastClient, _ purchase: Purchase?, recheck: Bool) async
    -> [String: Any]
{
    let till = RemoteTill(client: client)
    do {
        guard let purchase else {
            try await client.payRefunds(till: till)
            return ["result": true]
        }
        let sale = try await client.takePayment(purchase, till: till, recheck: recheck)
        let fields: [String: Any?] = [
            "step": sale.step.rawValue, "failure": sale.failure, "charge": sale.charge,
            "parts": [["order_id": sale.orderID ?? ""]],
        ]
        return ["result": fields.compactMapValues { $0 }]
    } catch let problem as Problem {
        return ["error": "Problem", "code": problem.code, "request_id": problem.requestID ?? ""]
    } catch TillError.nodesTooOld {
        return ["error": "TillError", "message": "0.5.0"]
    } catch {
        return ["error": error is TillError ? "Misuse" : "Bug", "message": "\(error)"]
    }
}

private func reply(_ number: Int, _ fields: [String: Any]) {
    let logged = warnings.withLock { exchange(&$0, with: []) }
    let all = fields.merging(["number": number, "warnings": logged]) { $1 }
    guard let json = try? JSONSerialization.data(withJSONObject: all) else { exit(2) }
    FileHandle.standardOutput.write(json + Data("\n".utf8))
}

/// Each of its methods is a request to the test.
private struct RemoteTill: Till {
    let client: HoldfastClient

    private struct Row: Codable {
        let key, kind, json: String
        let revision: Int
        let done: Bool

        var record: TillRecord {
            TillRecord(key: key, kind: kind, revision: revision, isDone: done, json: json)
        }
    }

    private struct Money: Encodable {
        let key: String
        let amount: Int64
        let currency: String
        var charge: String?
    }

    private func ask<Value: Decodable>(_ name: String, _ body: some Encodable) async throws -> Value
    {
        let json = try await client.call("POST", ["till", name], body: JSONEncoder().encode(body))
        return try JSONDecoder().decode(Value.self, from: json)
    }

    func load(_ key: String) async throws -> TillRecord? {
        (try await ask("load", key) as Row?)?.record
    }

    func save(_ new: TillRecord) async throws -> Bool {
        let row = Row(
            key: new.key, kind: new.kind, json: new.json, revision: new.revision, done: new.isDone)
        return try await ask("save", row)
    }

    func unfinished(_ kind: String) async throws -> [TillRecord] {
        (try await ask("unfinished", kind) as [Row]).map(\.record)
    }

    func charge(_ sale: Sale) async throws -> String {
        let money = Money(key: sale.purchase.key, amount: sale.amount, currency: sale.currency)
        let charge: String = try await ask("charge", money)
        if charge == "declined" { throw Declined() }
        return charge
    }

    func findCharge(_ sale: Sale) async throws -> String? {
        try await ask("find_charge", ["key": sale.purchase.key])
    }

    func refund(_ amount: Int64, _ currency: String, of charge: String, key: String) async throws {
        let money = Money(key: key, amount: amount, currency: currency, charge: charge)
        _ = try await ask("refund", money) as String?
    }

    func findRefunds(of charge: String) async throws -> [String: Int64] {
        try await ask("find_refunds", charge)
    }
}
