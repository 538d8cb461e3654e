import HTTPProtocol
import Testing

extension TestCluster {
    /// Makes a call with the admin's key, and expects the status.
    @discardableResult
    func expect(
        _ status: Int, _ method: HTTPMethod, _ path: String, _ body: String = "",
        sourceLocation: SourceLocation = #_sourceLocation
    ) throws -> Answer {
        let answer = try persist(Call(method: method, path: path, body: Array(body.utf8)).asAdmin)
        #expect(answer.status == status, "\(answer.text)", sourceLocation: sourceLocation)
        return answer
    }

    func read(_ path: String) throws -> Answer { try persist(Call.get(path).asAdmin) }

    /// Kills all nodes, and starts them from their SQLite files.
    func restartFromFiles() throws {
        for node in runningNodes { _ = try send(.post("/cluster/flush").asAdmin, to: node) }
        try kill(runningNodes)
        try startAll()
        _ = try awaitReady()
    }
}

extension Sale {
    /// Holds a seat and pays for it by card.
    /// - Parameter more: additional JSON members for the hold, each preceded by a comma.
    /// - Returns: the order's path.
    func buy(_ seat: String, _ more: String = "", user: String = "ann") throws -> String {
        let hold = try cluster.expect(
            201, .post, "/events/\(event)/reservations",
            #"{"client_reservation_id":"\#(seat)","user_id":"\#(user)","seat_ids":["\#(seat)"]"#
                + "\(more)}")
        let id = try #require(hold["hold_id"]?.text)
        let order = try eventually("the order is confirmed") {
            let answer = try cluster.persist(purchase(id, key: id))
            return answer.status == 202 ? nil : answer
        }
        return "/orders/\(try #require(order["order_id"]?.text, "\(order.text)"))"
    }
}
