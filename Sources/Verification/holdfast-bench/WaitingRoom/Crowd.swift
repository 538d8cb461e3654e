import HTTPProtocol
import Primitives

// The people of `holdfast-bench crowd`, who join a waiting room before its sale begins.
//
// Each gets a *place*, proved by a *ticket*. Until the sale opens, all places are in the *lobby*.
// Then a random *draw* gives each place its *number*, which is its rank in the order of admission.
// The draw's inputs are public, so the benchmark computes the numbers itself, and compares them
// with the cluster's.

/// A member of a crowd, numbered from 0 in order of arrival.
struct Person: Hashable, Sendable {
    var rawValue: Int
    init(_ rawValue: Int) { self.rawValue = rawValue }
}

/// Everybody who joins a waiting room before its sale begins, and what the cluster promised them.
final class Crowd {
    private let run: String
    /// Each person's ticket. Empty until they have one.
    private var tickets: [String]
    /// People in the order that the draw gives them.
    private(set) var line: [Person] = []
    /// Each person's number, from 1. Empty before the draw.
    private var numbers: [UInt32] = []
    private(set) var findings = Findings()

    var count: Int { tickets.count }

    init(_ count: Int, run: String) {
        self.run = run
        tickets = Array(repeating: "", count: count)
    }

    func user(_ person: Person) -> String { "fan-\(run)-\(person.rawValue)" }
    func ticket(_ person: Person) -> String { tickets[person.rawValue] }
    func number(_ person: Person) -> Int { Int(numbers[person.rawValue]) }

    func visitor(_ person: Person) -> Visitor {
        Visitor(user: user(person), ticket: ticket(person))
    }

    /// The person with this user name.
    func person(ofUser name: String) -> Person? {
        name.split(separator: "-").last.flatMap { Int($0) }.map(Person.init)
    }

    /// Records the answer to a person's first or repeated request to join.
    func join(_ person: Person, _ place: PlaceAnswer) {
        let before = tickets[person.rawValue]
        tickets[person.rawValue] = place.ticket
        if !before.isEmpty, before != place.ticket {
            findings.add("a user has two places", "\(user(person)): \(before), \(place.ticket)")
        }
        if place.state != "lobby" {
            findings.add("the sale began while people joined", "\(user(person)) is \(place.state)")
        }
    }

    /// Drops everybody after the first `count` people, because they never joined.
    func close(after count: Int) { tickets.removeLast(self.count - count) }

    /// Computes everybody's order from the draw's public data, without further requests to the
    /// cluster.
    func draw(_ draw: QueueAnswer.Draw) {
        if SHA256.digest(draw.secret).bytes != draw.commitment {
            findings.add("the draw's secret doesn't match its commitment", Hex.encode(draw.secret))
        }
        let arrivals = tickets.map { Self.arrival(ofTicket: $0) }
        let entries = tickets.indices.sorted { arrivals[$0] < arrivals[$1] }
        var list = SHA256()
        for person in entries {
            let entry = SHA256.digest(Array(tickets[person].utf8))
            list.update(Array("\(Hex.encode(entry.bytes))\n".utf8))
        }
        if list.finish().bytes != draw.entriesDigest {
            findings.add(
                "the draw doesn't include everybody who joined", Hex.encode(draw.entriesDigest))
        }
        // The cluster shuffles the entries with this key, so the same shuffle gives its numbers.
        let key = SHA256.digest(draw.secret + draw.entriesDigest + draw.beaconValue)
        let order = Shuffle(key: key, count: UInt32(count))
        numbers = Array(repeating: 0, count: count)
        line = Array(repeating: Person(0), count: count)
        for (index, person) in entries.enumerated() {
            let rank = order.rank(of: UInt32(index))
            numbers[person] = rank + 1
            line[Int(rank)] = Person(person)
        }
    }

    /// The ticket's position in order of arrival, which is in the lowest 32 bits of its id. The
    /// last 7 digits have 35 bits, of which the lowest isn't part of the id.
    private static func arrival(ofTicket ticket: String) -> UInt32 {
        let digits = Array(ticket.utf8.suffix(7))
        return digits.withUnsafeBufferPointer { digits in
            UInt32(truncatingIfNeeded: (Base32.number(digits) ?? 0) >> 1)
        }
    }

    /// Whether a place that a node returned is correct. Records a finding if it isn't.
    /// - Parameter isServed: whether the person should have been admitted, or nil if either is
    ///   right.
    func check(_ person: Person, _ place: PlaceAnswer, isServed: Bool?) -> Bool {
        let states =
            switch isServed {
            case true?: ["admitted", "over"]
            case false?: ["waiting"]
            case nil: ["admitted", "over", "waiting"]
            }
        guard place.ticket == ticket(person), place.number == number(person),
            states.contains(place.state)
        else {
            findings.add(
                "a place doesn't match the draw",
                "\(user(person)) is number \(number(person)), and reads \(place)")
            return false
        }
        return true
    }
}

/// A place in a waiting room as the cluster shows it.
struct PlaceAnswer: Hashable, Sendable {
    var ticket: String
    var state: String
    /// Nil in the lobby.
    var number: Int?
}

extension PlaceAnswer {
    /// Nil if the body doesn't describe a place.
    init?(_ body: Span<UInt8>) {
        var reader = JSONReader([UInt8](copying: body))
        var fields: (ticket: String?, state: String?, number: Int?)
        do throws(JSONError) {
            try reader.beginObject()
            while let key = try reader.nextKey() {
                switch key {
                case "ticket": try reader.read(into: &fields.ticket)
                case "state": try reader.read(into: &fields.state)
                case "number": fields.number = try reader.value().integer.map { Int($0) }
                default: try reader.skipValue()
                }
            }
            self.init(
                ticket: try reader.required(fields.ticket, "ticket"),
                state: try reader.required(fields.state, "state"), number: fields.number)
        } catch {
            return nil
        }
    }
}
