import Primitives

/// The state of all holds and seats at one moment of the linearizability checker's search. Every
/// change can be undone, so that the search can backtrack.
///
/// A *lapsed* hold is past its deadline, but its expiry isn't recorded yet. It still owns its seats
/// on seat maps, although another hold may take them.
struct SaleState {
    private let facts: [HoldFacts]
    private(set) var holds: [HoldState]
    /// Each seat's hold, including lapsed holds, or -1 for none.
    private(set) var owners: [Int32]
    /// The earliest time at which the seat can have become free, in nanoseconds.
    private(set) var freeSince: [Int64]
    /// For each step, whether its answer is explained.
    private(set) var isDone: [Bool]
    private var undoLog: [Change] = []

    private enum Change {
        case hold(Int32, HoldState)
        case owner(Int32, Int32)
        case freeSince(Int32, Int64)
        case done(Int32)
    }

    static let nobody: Int32 = -1

    init(_ input: SearchInput) {
        facts = input.holds
        holds = Array(repeating: HoldState(), count: input.holds.count)
        owners = Array(repeating: SaleState.nobody, count: input.seats.count)
        freeSince = Array(repeating: .min, count: input.seats.count)
        isDone = Array(repeating: false, count: input.steps.count)
    }

    func kind(of seat: Int32) -> SeatKinds {
        let owner = owners[Int(seat)]
        return owner == SaleState.nobody ? .free : SeatKinds(ownedBy: holds[Int(owner)].status)
    }

    // MARK: changes

    /// Marks the step's answer as explained.
    mutating func finish(_ step: Int) {
        guard !isDone[step] else { return }
        undoLog.append(.done(Int32(step)))
        isDone[step] = true
    }

    /// Sets the hold's next state and the owner of its seats. A lapsed hold on any of those seats
    /// is recorded as expired.
    mutating func put(_ hold: Int32, _ state: HoldState) {
        let before = seatsShown(hold)
        setState(of: hold, state)
        let after = seatsShown(hold)
        for seat in before where !after.contains(seat) { setOwner(of: seat, SaleState.nobody) }
        for seat in after where owners[Int(seat)] != hold {
            let owner = owners[Int(seat)]
            if owner != SaleState.nobody {
                var displaced = holds[Int(owner)]
                invariant(displaced.status == .lapsed, "seat \(seat) is taken twice by the search")
                displaced.status = .expired
                put(owner, displaced)
            }
            setOwner(of: seat, hold)
        }
    }

    mutating func setFreeSince(_ time: Int64, of seat: Int32) {
        guard freeSince[Int(seat)] < time else { return }
        undoLog.append(.freeSince(seat, freeSince[Int(seat)]))
        freeSince[Int(seat)] = time
    }

    private func seatsShown(_ hold: Int32) -> [Int32] {
        let state = holds[Int(hold)]
        return state.status.isShown ? facts[Int(hold)].seats(of: state) : []
    }

    private mutating func setState(of hold: Int32, _ state: HoldState) {
        undoLog.append(.hold(hold, holds[Int(hold)]))
        holds[Int(hold)] = state
    }

    private mutating func setOwner(of seat: Int32, _ owner: Int32) {
        undoLog.append(.owner(seat, owners[Int(seat)]))
        owners[Int(seat)] = owner
    }

    // MARK: undoing

    /// A position in the undo log to return to.
    var mark: Int { undoLog.count }

    mutating func rewind(to mark: Int = 0) {
        while undoLog.count > mark, let change = undoLog.popLast() {
            switch change {
            case .hold(let hold, let state): holds[Int(hold)] = state
            case .owner(let seat, let owner): owners[Int(seat)] = owner
            case .freeSince(let seat, let time): freeSince[Int(seat)] = time
            case .done(let step): isDone[Int(step)] = false
            }
        }
    }

    /// Makes the changes since the beginning, or since the last call, final.
    mutating func keep() { undoLog.removeAll(keepingCapacity: true) }

    // MARK: alternatives

    /// The net effect of the changes that aren't final.
    func difference() -> Difference {
        var difference = Difference()
        var seen: Set<Int32> = []
        var seenSeats: Set<Int32> = []
        for change in undoLog {
            switch change {
            case .hold(let hold, let before):
                guard seen.insert(hold).inserted, holds[Int(hold)] != before else { continue }
                difference.holds.append(.init(hold: hold, state: holds[Int(hold)]))
            case .freeSince(let seat, _):
                guard seenSeats.insert(seat).inserted else { continue }
                difference.freeSince.append(.init(seat: seat, time: freeSince[Int(seat)]))
            case .done(let step): difference.done.append(step)
            case .owner: break
            }
        }
        difference.sort()
        return difference
    }

    /// Applies `difference` to the current state.
    mutating func install(_ difference: Difference) {
        // Free all old seats before assigning new ones, so that no hold is displaced.
        for entry in difference.holds {
            for seat in seatsShown(entry.hold) where owners[Int(seat)] == entry.hold {
                setOwner(of: seat, SaleState.nobody)
            }
            setState(of: entry.hold, entry.state)
        }
        for entry in difference.holds {
            for seat in seatsShown(entry.hold) { setOwner(of: seat, entry.hold) }
        }
        for entry in difference.freeSince { setFreeSince(entry.time, of: entry.seat) }
        for step in difference.done { finish(Int(step)) }
    }
}
