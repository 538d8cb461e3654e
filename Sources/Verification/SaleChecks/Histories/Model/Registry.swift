import Primitives

/// The linearizability checker's first pass over a history. It numbers the seats and the holds'
/// idempotency keys, and collects what all answers say about each hold: its request, its deadline
/// and its order.
///
/// Some contradictions need no search, and are found here. For example, two answers may show
/// different hold ids for one key.
struct Registry {
    /// A hold's idempotency key, which is scoped to event and user. Each key stands for at most one
    /// hold, so a key's index in `keys` also numbers its hold.
    struct KeyName: Hashable {
        var event: String
        var user: String
        var key: String
    }
    struct SeatName: Hashable {
        var event: String
        var seat: String
    }

    /// Identifies a requested change to a hold. Without an idempotency key, each request is a
    /// separate change.
    struct AmendmentName: Hashable {
        var request: History.AmendRequest
        var operation: Int?
    }

    /// Everything that is known about one idempotency key and its hold.
    struct Key {
        var name: KeyName
        var requests: [History.HoldRequest] = []
        /// The same requests in numeric form, in the same order.
        var bodies: [Body] = []
        var holdID: (id: String, operation: Int)?
        /// The index of the request that was accepted, from the first answer that shows a hold.
        var acceptedBody: UInt8 = 0
        /// The operation whose answer says that it created the hold.
        var creator: Int?
        /// Whether that answer showed the deadline.
        var didCreatorShowDeadline = false
        /// The distinct deadlines in answers, each with an operation that saw it.
        var deadlines: [(time: WallTime, operation: Int)] = []
        /// Whether any request asks to extend the hold.
        var hasExtensionRequest = false
        var order: (id: String, operation: Int)?
        /// The distinct idempotency keys of the requests to pay for the hold.
        var purchaseKeys: [String] = []
        var amendments: [AmendmentName] = []
        /// The reason, if any, why this key's history exceeds the checker's limits.
        var exceededLimit: String?
    }

    private(set) var seats: [SeatName] = []
    var keys: [Key] = []
    /// Answers that can't be true in any order.
    private(set) var contradictions: [Contradiction] = []
    private var seatNumbers: [SeatName: Int32] = [:]
    private var keyNumbers: [KeyName: Int] = [:]
    private var keyOfHold: [String: Int] = [:]
    private var keyOfOrder: [String: (key: Int, operation: Int)] = [:]

    init(_ history: History) {
        for (index, operation) in history.operations.enumerated() {
            if case .hold(let request, let outcome) = operation.action {
                enter(request, outcome, index, history.clockTolerance)
            }
        }
        for (index, operation) in history.operations.enumerated() {
            enter(operation.action, index)
        }
        for key in keys.indices {
            checkDeadlines(of: keys[key])
            checkLimits(of: key)
        }
    }

    func seat(_ seat: String, of event: String) -> Int32? {
        seatNumbers[SeatName(event: event, seat: seat)]
    }

    func key(of request: History.HoldRequest) -> Int? { keyNumbers[KeyName(request)] }
    func key(ofHold hold: String) -> Int? { keyOfHold[hold] }
    func key(ofOrder order: String) -> Int? { keyOfOrder[order]?.key }

    mutating func contradict(_ operations: [Int], _ reason: String) {
        contradictions.append(Contradiction(operations: operations, reason: reason))
    }

    // MARK: holds

    private mutating func enter(
        _ request: History.HoldRequest, _ outcome: History.Outcome<History.HoldAnswer>,
        _ operation: Int, _ tolerance: Milliseconds
    ) {
        let key = enter(request)
        let body = enterBody(request, of: key, tolerance)
        guard case .ok(let answer, _) = outcome else { return }
        if let other = keys[key].holdID {
            if other.id != answer.view.hold {
                contradict([other.operation, operation], "one key made two holds")
            } else if keys[key].acceptedBody != body {
                contradict([other.operation, operation], "one key was accepted with two bodies")
            }
        } else if let other = keyOfHold[answer.view.hold], let first = keys[other].holdID {
            contradict([first.operation, operation], "one hold was made by two keys")
        } else {
            keys[key].holdID = (answer.view.hold, operation)
            keys[key].acceptedBody = body
            keyOfHold[answer.view.hold] = key
        }
        if answer.isReplayed == false {
            if let creator = keys[key].creator {
                contradict([creator, operation], "one key was accepted twice")
            }
            keys[key].creator = operation
            keys[key].didCreatorShowDeadline = answer.view.expiresAt != nil
        }
    }

    private mutating func enter(_ request: History.HoldRequest) -> Int {
        let name = KeyName(request)
        if let number = keyNumbers[name] { return number }
        keyNumbers[name] = keys.count
        keys.append(Key(name: name))
        return keys.count - 1
    }

    private mutating func enterBody(
        _ request: History.HoldRequest, of key: Int, _ tolerance: Milliseconds
    ) -> UInt8 {
        if let body = keys[key].requests.firstIndex(of: request) { return UInt8(body) }
        let count = keys[key].requests.count
        if request.seats.count > Body.seatsMax || count == Int(UInt8.max) {
            keys[key].exceededLimit =
                "key \(request.key) asks for more than \(Body.seatsMax) seats, or in more than "
                + "\(UInt8.max) ways"
        }
        let seats = request.seats.map { enterSeat($0, of: request.event) }
        guard count < Int(UInt8.max) else {
            // There is no room for another body. Its seats are added to the first body.
            // `LinearizabilityCheck` skips a key with `exceededLimit` together with all requests
            // that share its seats, and so covers these too.
            keys[key].bodies[0].seats += seats
            return 0
        }
        // The shortest possible lifetime. The cluster's clock may be behind by the tolerance when
        // the hold is made, and ahead by as much when it expires.
        let ttl = request.ttl.map { $0.nanoseconds - 2 * tolerance.nanoseconds } ?? 0
        keys[key].requests.append(request)
        keys[key].bodies.append(Body(seats: seats, ttl: ttl))
        return UInt8(keys[key].bodies.count - 1)
    }

    private mutating func enterSeat(_ seat: String, of event: String) -> Int32 {
        let name = SeatName(event: event, seat: seat)
        if let number = seatNumbers[name] { return number }
        let number = Int32(seats.count)
        seatNumbers[name] = number
        seats.append(name)
        return number
    }

    // MARK: what answers say about holds

    private mutating func enter(_ action: History.Action, _ operation: Int) {
        // The request had no effect, and says nothing about the hold.
        if case .refused(.other) = action.ending { return }
        switch action {
        case .hold(_, .ok(let answer, _)):
            enter(answer.view, asked: answer.view.hold, operation)
        case .amend(let request, let outcome):
            enter(AmendmentName(request, operation))
            if case .ok(let view, _) = outcome { enter(view, asked: request.hold, operation) }
        case .readHold(let hold, .linearizable, .ok(let view, _)):
            enter(view, asked: hold, operation)
        case .readHold(let hold, .local, .ok(let view, _)):
            // The view may be stale, but the order that it names exists.
            if let key = keyOfHold[hold], let order = view.order {
                enterOrder(order, of: key, operation)
            }
        case .purchase(let request, let outcome):
            guard let key = keyOfHold[request.hold] else { return }
            if !keys[key].purchaseKeys.contains(request.key) {
                keys[key].purchaseKeys.append(request.key)
            }
            if case .ok(let answer, _) = outcome { enterOrder(answer.order, of: key, operation) }
        case .hold, .release, .cancel, .readHold, .readSeats: break
        }
    }

    private mutating func enter(_ amendment: AmendmentName) {
        guard let key = keyOfHold[amendment.request.hold] else { return }
        if amendment.request.extend != nil { keys[key].hasExtensionRequest = true }
        if !keys[key].amendments.contains(amendment) { keys[key].amendments.append(amendment) }
    }

    private mutating func enter(_ view: History.HoldView, asked hold: String, _ operation: Int) {
        guard view.hold == hold else {
            return contradict([operation], "the answer is about another hold: \(view.hold)")
        }
        guard let key = keyOfHold[hold] else { return }
        if let time = view.expiresAt, !keys[key].deadlines.contains(where: { $0.time == time }) {
            keys[key].deadlines.append((time, operation))
        }
        guard let order = view.order else { return }
        if view.status != .booked {
            contradict([operation], "it shows the order of a hold that is \(view.status.rawValue)")
        }
        enterOrder(order, of: key, operation)
    }

    private mutating func enterOrder(_ order: String, of key: Int, _ operation: Int) {
        if let other = keys[key].order, other.id != order {
            return contradict([other.operation, operation], "one hold has two orders")
        }
        if let other = keyOfOrder[order], other.key != key {
            return contradict([other.operation, operation], "one order is of two holds")
        }
        if keys[key].order == nil {
            keys[key].order = (order, operation)
            keyOfOrder[order] = (key, operation)
        }
    }

    private mutating func checkLimits(of key: Int) {
        if keys[key].purchaseKeys.count > HoldState.Payments.countMax
            || keys[key].amendments.count > UInt64.bitWidth
        {
            keys[key].exceededLimit =
                "the hold of key \(keys[key].name.key) is committed with more than "
                + "\(HoldState.Payments.countMax) keys, or amended more than "
                + "\(UInt64.bitWidth) times"
        }
    }

    /// Checks that answers show one deadline for the hold, or two if it may have been extended.
    private mutating func checkDeadlines(of key: Key) {
        let allowed = key.hasExtensionRequest ? 2 : 1
        guard key.deadlines.count > allowed else { return }
        contradict(
            key.deadlines.prefix(allowed + 1).map(\.operation),
            "\(allowed + 1) deadlines of one hold")
    }
}

extension Registry.KeyName {
    init(_ request: History.HoldRequest) {
        self.init(event: request.event, user: request.user, key: request.key)
    }
}

extension Registry.AmendmentName {
    init(_ request: History.AmendRequest, _ operation: Int) {
        self.init(request: request, operation: request.key == nil ? operation : nil)
    }
}

extension Registry.Key {
    /// The deadlines before and after the extension, as far as they are known.
    var terms: (first: WallTime?, extended: WallTime?) {
        let times = deadlines.map(\.time).sorted()
        switch times.count {
        case 0: return (nil, nil)
        // If answers show one deadline, it is the first one if nobody asked for an extension, or if
        // the answer that created the hold showed it. Otherwise it may be either.
        case 1: return hasExtensionRequest && !didCreatorShowDeadline ? (nil, nil) : (times[0], nil)
        default: return (times[0], times[1])
        }
    }

    /// Whether an observed deadline is the extended one. Nil if it could be either.
    func isExtended(at time: WallTime?) -> Bool? {
        guard let time, let extended = terms.extended else { return nil }
        return time == extended
    }
}

extension Milliseconds {
    var nanoseconds: Int64 { rawValue * 1_000_000 }
}
