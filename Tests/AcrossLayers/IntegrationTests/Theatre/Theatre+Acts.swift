import HTTPProtocol
import Primitives
import Testing

// Random actions at a show. Each records what must be true after it.

extension Theatre {
    enum Act: CaseIterable {
        case buy
        case buyAsChosen
        case changeTheBasket
        case letGo
        case exchange
        case handOver
        case cancelSeat
        case cancelOrder
        case reprice
        case pauseAndResume
        case sellToFriends
        case sellFromTheLine
    }

    /// The actions that the first release supports.
    static let firstActs = [Act.buy, .buy, .buy, .letGo, .cancelOrder]
    /// The actions on tickets of a show that is over.
    static let lateActs = [Act.handOver, .cancelSeat, .cancelOrder]

    func play(_ act: Act, at show: Int) throws {
        switch act {
        case .buy: try buy(at: show)
        case .buyAsChosen: try buyAsChosen(at: show)
        case .changeTheBasket: try changeTheBasket(at: show)
        case .letGo: try letGo(at: show)
        case .exchange: try exchange(at: show)
        case .handOver: try handOver(at: show)
        case .cancelSeat: try cancelSeat(at: show)
        case .cancelOrder: try cancelOrder(at: show)
        case .reprice: try reprice(at: show)
        case .pauseAndResume: try pauseAndResume(at: show)
        case .sellToFriends: try sellToFriends(at: show)
        case .sellFromTheLine: try sellFromTheLine(at: show)
        }
    }

    // MARK: buyers

    private func buy(at show: Int) throws {
        let seats = some(random.next(in: 1...3), of: shows[show].free)
        guard !seats.isEmpty else { return }
        let hold = try hold(#""seat_ids":\#(Self.list(seats))"#, at: show)
        #expect(hold.amount == seats.count * shows[show].price)
        recordOrder(try pay(for: hold, at: show), hold, at: show)
    }

    private func buyAsChosen(at show: Int) throws {
        guard shows[show].free.count > 1 else { return }
        let hold = try hold(#""pick":{"quantity":2,"together":false}"#, at: show)
        #expect(hold.seats.count == 2 && hold.amount == 2 * shows[show].price)
        recordOrder(try pay(for: hold, at: show), hold, at: show)
    }

    /// Swaps one seat of a hold for another.
    private func changeTheBasket(at show: Int) throws {
        let seats = Array(shows[show].free.prefix(3))
        guard seats.count == 3 else { return }
        var hold = try hold(#""seat_ids":\#(Self.list(Array(seats[...1])))"#, at: show)
        let answer = try ask(
            .patch, "/reservations/\(hold.id)",
            #"{"release_seat_ids":["\#(seats[0])"],"add_seat_ids":["\#(seats[2])"]}"#,
            key: nextKey())
        hold.seats = try Self.seats(of: answer)
        #expect(hold.seats.sorted() == seats[1...].sorted())
        recordOrder(try pay(for: hold, at: show), hold, at: show)
    }

    private func letGo(at show: Int) throws {
        guard let seat = shows[show].free.last else { return }
        let hold = try hold(#""seat_ids":["\#(seat)"]"#, at: show)
        try ask(.delete, "/reservations/\(hold.id)", expecting: 204)
    }

    // MARK: tickets that were sold

    private func anyOrder(at show: Int) -> Int? {
        let living = shows[show].orders.indices.filter { !shows[show].orders[$0].isCancelled }
        return living.isEmpty ? nil : pick(living)
    }

    private func exchange(at show: Int) throws {
        guard let index = anyOrder(at: show), let new = shows[show].free.first else { return }
        let order = shows[show].orders[index]
        let old = pick(order.seats.keys.sorted())
        let hold = try hold(
            #""seat_ids":["\#(new)"],"exchange":{"order_id":"\#(order.id)","#
                + #""seat_ids":["\#(old)"]}"#,
            at: show, user: order.user)
        #expect(hold.amount == shows[show].price - (order.seats[old] ?? 0))
        let id = try pay(for: hold, at: show)
        shows[show].cancel(old, of: index)
        recordOrder(id, hold, at: show)
        tally.changes += 1
    }

    private func handOver(at show: Int) throws {
        guard let index = anyOrder(at: show) else { return }
        shows[show].orders[index].user = "friend \(nextKey())"
        let order = shows[show].orders[index]
        try ask(.patch, "/orders/\(order.id)", #"{"user_id":"\#(order.user)","keep_tickets":true}"#)
        tally.changes += 1
    }

    private func cancelSeat(at show: Int) throws {
        guard let index = anyOrder(at: show) else { return }
        let order = shows[show].orders[index]
        let seat = pick(order.seats.keys.sorted())
        try ask(.post, "/orders/\(order.id)/cancel", #"{"seat_ids":["\#(seat)"]}"#)
        shows[show].cancel(seat, of: index)
        tally.changes += 1
    }

    private func cancelOrder(at show: Int) throws {
        guard let index = anyOrder(at: show) else { return }
        try ask(.post, "/orders/\(shows[show].orders[index].id)/cancel")
        shows[show].cancel(index)
        tally.changes += 1
    }

    // MARK: the organizer

    private func change(_ show: Int, _ body: String) throws {
        try ask(.patch, "/events/\(shows[show].event)", body)
    }

    private func reprice(at show: Int) throws {
        shows[show].price += 100
        try change(show, #"{"prices":{"*":\#(shows[show].price)}}"#)
    }

    private func pauseAndResume(at show: Int) throws {
        try change(show, #"{"status":"paused"}"#)
        try change(show, #"{"status":"on_sale"}"#)
    }

    func callOff(_ show: Int) throws {
        try change(show, #"{"status":"cancelled"}"#)
        shows[show].isCancelled = true
        let event = shows[show].event
        _ = try eventually("\(event) is wound up") {
            let left = try ask(.get, "/events/\(event)/orders?status=confirmed&limit=1")
            return left["data"] == .array([]) ? true : nil
        }
        for index in shows[show].orders.indices { shows[show].orders[index].isCancelled = true }
    }

    /// Pays out the refunds of buyers who paid at the till.
    func payBack(at show: Int) throws {
        guard shows[show].takesCash else { return }
        try paginate("/events/\(shows[show].event)/payments") { row in
            guard row["type"]?.text == "refund", row["status"]?.text != "succeeded",
                let refund = row["refund_id"]?.text
            else { return }
            try ask(.post, "/payments/\(refund)/refunded", #"{"reference":"till"}"#)
        }
    }

    /// Every row of a list.
    func paginate(_ path: String, _ body: (JSONValue) throws -> Void) throws {
        var cursor = ""
        while true {
            let page = try ask(.get, "\(path)?limit=1000\(cursor)")
            for row in try page.list("data") { try body(row) }
            guard let next = page["next_cursor"]?.text else { return }
            cursor = "&cursor=\(next)"
        }
    }
}
