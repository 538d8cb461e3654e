import HTTPProtocol
import Primitives
import Testing

extension Theatre {
    /// Sells a seat to a buyer who is admitted from the waiting room.
    func sellFromTheLine(at show: Int) throws {
        guard let seat = shows[show].free.first else { return }
        let queue = "/events/\(shows[show].event)/queue"
        try ask(.put, queue, #"{"state":"open","rate_per_second":10000}"#)
        let user = "in line \(nextKey())"
        let ticket = try #require(
            try ask(.post, queue, #"{"user_id":"\#(user)"}"#, expecting: 201)["ticket"]?.text)
        _ = try eventually("\(user) is admitted") {
            try ask(.get, "\(queue)/\(ticket)")["state"]?.text == "admitted" ? true : nil
        }
        let hold = try hold(
            #""seat_ids":["\#(seat)"],"queue_ticket":"\#(ticket)""#, at: show, user: user)
        recordOrder(try pay(for: hold, at: show), hold, at: show)
        try ask(.put, queue, #"{"state":"off"}"#)
    }
}
