import HTTPProtocol
import Testing

extension ClusterTests {
    @Suite struct APresale {
        @Test func goesOnBesideAWaitingRoom() throws {
            try withCluster(.one) { cluster in
                let event = "/events/\(try Sale(in: cluster).event)"
                let blocks = #"{"seat_ids":["S-B-1","S-B-2"],"allotment":"fans"}"#
                _ = try cluster.persist(.post("\(event)/blocks", blocks).asAdmin)
                for (path, body) in [
                    ("allotments/fans", #"{"code":"F4N"}"#),
                    ("queue", #"{"state":"open","rate_per_second":100}"#),
                ] {
                    let call = Call(method: .put, path: "\(event)/\(path)", body: Array(body.utf8))
                    #expect(try cluster.persist(call.asAdmin).status == 200)
                }
                let presale = Call.post(
                    "\(event)/reservations",
                    #"{"client_reservation_id":"p","user_id":"eve","seat_ids":["S-B-1"],"#
                        + #""allotment":"fans","code":"F4N"}"#)
                #expect(try cluster.persist(presale).status == 201)
            }
        }
    }
}
