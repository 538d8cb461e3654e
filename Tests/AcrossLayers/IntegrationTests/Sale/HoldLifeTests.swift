import HTTPProtocol
import Primitives
import Testing

// One pass through a hold's life over HTTP. `InventoryTests` has the rules.

extension ClusterTests {
    @Suite struct HoldLifeTests {
        private func sell(_ body: (TestCluster, Sale) throws -> Void) throws {
            try withCluster(.one) { cluster in
                try body(cluster, Sale(in: cluster))
            }
        }

        /// Creates a hold, and returns its id.
        private func hold(
            _ seats: [String], _ cluster: TestCluster, _ sale: Sale, ttlSeconds: Int? = 600
        ) throws -> String {
            let answer = try cluster.send(sale.hold(seats, key: "k", ttlSeconds: ttlSeconds), to: 1)
            #expect(answer.status == 201, "\(answer.text)")
            return try #require(answer["hold_id"]?.text)
        }

        private func time(_ answer: Answer, _ field: String) throws -> WallTime {
            try #require(answer[field]?.text.flatMap { WallTime(rfc3339: $0.utf8) })
        }

        private func awaitStatus(
            _ status: String, of hold: String, _ cluster: TestCluster, _ sale: Sale
        ) throws {
            _ = try eventually("hold \(hold) is \(status)") {
                let answer = try cluster.send(sale.read(hold), to: 1)
                return answer["status"]?.text == status ? true : nil
            }
        }

        @Test func holdReadsBackAsCreated() throws {
            try sell { cluster, sale in
                let made = try cluster.send(
                    sale.hold(["S-A-2", "S-A-1"], key: "k", ttlSeconds: nil), to: 1)
                let id = try #require(made["hold_id"]?.text)
                let (created, expires) = (
                    try time(made, "created_at"), try time(made, "expires_at")
                )
                #expect(expires - created == .seconds(600))
                let times = [made["created_at"], made["expires_at"]].map { $0?.text ?? "" }
                #expect(
                    made.text
                        == #"{"hold_id":"\#(id)","event_id":"\#(sale.event)","user_id":"ann","#
                        + #""client_reservation_id":"k","seat_ids":["S-A-2","S-A-1"],"#
                        + #""seats":[{"seat_id":"S-A-2","amount":5000,"ticket_type":null},"#
                        + #"{"seat_id":"S-A-1","amount":5000,"ticket_type":null}],"#
                        + #""status":"held","created_at":"\#(times[0])","#
                        + #""expires_at":"\#(times[1])","ttl_seconds":600,"amount":10000,"#
                        + #""currency":"EUR","revision":1}"#)
                #expect(made.header("Location") == "/reservations/\(id)")
                #expect(made.header("Cache-Control") == "no-store")
                let read = try cluster.send(sale.read(id), to: 1)
                #expect(read.status == 200)
                #expect(read.text == made.text)
                #expect(read.header("Cache-Control") == "no-store")
                #expect(read.header("Holdfast-Revision") == "1")
            }
        }

        @Test func holdExpiresInRealTimeAndFreesItsSeats() throws {
            try sell { cluster, sale in
                let id = try hold(["S-A-1"], cluster, sale, ttlSeconds: 1)
                try awaitStatus("expired", of: id, cluster, sale)
                #expect(try sale.seatsNow(at: 1)["S-A-1"] == "A")
                for call in [
                    sale.release(id), sale.amend(id, #"{"extend_seconds":5}"#),
                    sale.purchase(id, key: "p"),
                ] {
                    let gone = try cluster.send(call, to: 1)
                    #expect(gone.status == 410)
                    #expect(gone.code == "hold_expired")
                }
            }
        }

        @Test func seatsAreReleasedFromAHoldOneByOne() throws {
            try sell { cluster, sale in
                let id = try hold(["S-A-1", "S-A-2", "S-A-3"], cluster, sale)
                func drop(_ seat: String, key: String? = nil) throws -> Answer {
                    let call = sale.amend(id, #"{"release_seat_ids":["\#(seat)"]}"#)
                    return try cluster.send(
                        key.map { call.with("Idempotency-Key", $0) } ?? call, to: 1)
                }
                for replayed in [nil, "true"] as [String?] {
                    let dropped = try drop("S-A-2", key: "x")
                    #expect(dropped["seat_ids"] == .array([.string("S-A-1"), .string("S-A-3")]))
                    #expect(dropped["amount"]?.integer == 10_000)
                    #expect(dropped.header("Idempotent-Replayed") == replayed)
                }
                #expect(try drop("S-A-1", key: "x").code == "idempotency_key_reused")
                // Even without a key, dropping a seat again changes nothing.
                let before = try cluster.send(sale.read(id), to: 1)
                #expect(try drop("S-A-2").text == before.text)
                #expect(try drop("S-B-1").code == "unknown_seat")
                #expect(try sale.taken(at: 1) == ["S-A-1", "S-A-3"])
                #expect(try drop("S-A-1").status == 200)
                let last = try drop("S-A-3")
                #expect(last.status == 200)
                #expect(last["status"]?.text == "released")
                #expect(try sale.taken(at: 1) == [])
                #expect(try drop("S-A-3").code == "hold_released")
            }
        }
    }
}
