import HTTPProtocol
import Primitives
import Testing

extension Theatre {
    /// Sells a seat from an allotment with a code.
    func sellToFriends(at show: Int) throws {
        guard let seat = shows[show].free.first else { return }
        let event = "/events/\(shows[show].event)"
        try ask(.put, "\(event)/allotments/friends", #"{"code":"SNOW"}"#)
        let blocks = "\(event)/blocks"
        try ask(.post, blocks, #"{"seat_ids":["\#(seat)"],"allotment":"friends"}"#)
        let hold = try hold(
            #""seat_ids":["\#(seat)"],"allotment":"friends","code":"SNOW""#, at: show)
        let order = try pay(for: hold, at: show)
        recordOrder(order, hold, at: show)
        // Otherwise the seat would return only to the allotment.
        try ask(.post, "/orders/\(order)/cancel")
        shows[show].cancel(shows[show].orders.count - 1)
        try ask(.post, blocks, #"{"seat_ids":["\#(seat)"],"blocked":false}"#)
    }
}
