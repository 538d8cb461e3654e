// Cuts the linearizability checker's input into smaller ones: by seats, by holds, by answers or by
// time. A step is one request with its answer.
//
// A linearization is an order of events that explains all answers. If the whole input has one, so
// does each part: take the whole's, and omit what the part omits. A part without a linearization
// therefore proves that the whole has none.

extension SearchInput {
    /// The parts that share no seat and no hold. Each can be checked alone, because events of
    /// different parts commute, and no request or answer concerns two parts.
    var components: [SearchInput] {
        // The sets' members are all seats, followed by all holds. Hold 0 is member `seats.count`.
        var groups = DisjointSets(count: seats.count + holds.count)
        for (hold, facts) in holds.enumerated() {
            for seat in facts.allSeats { groups.unite(seats.count + hold, Int(seat)) }
        }
        for step in steps {
            guard let first = step.observedSeats.first else { continue }
            for observed in step.observedSeats { groups.unite(Int(first.seat), Int(observed.seat)) }
            if let hold = step.hold { groups.unite(seats.count + Int(hold), Int(first.seat)) }
        }
        // Each set becomes a component, in which seats and holds are numbered from 0 again.
        var indexByRoot: [Int: Int] = [:]
        var components: [SearchInput] = []
        func component(of member: Int) -> Int {
            let root = groups.root(of: member)
            if let componentIndex = indexByRoot[root] { return componentIndex }
            indexByRoot[root] = components.count
            components.append(SearchInput())
            return components.count - 1
        }
        var seatNumbers: [Int32] = []
        for seat in seats.indices {
            let componentIndex = component(of: seat)
            seatNumbers.append(Int32(components[componentIndex].seats.count))
            components[componentIndex].seats.append(seats[seat])
        }
        var holdNumbers: [Int32] = []
        for (hold, facts) in holds.enumerated() {
            let componentIndex = component(of: seats.count + hold)
            holdNumbers.append(Int32(components[componentIndex].holds.count))
            components[componentIndex].holds.append(facts.renumbered { seatNumbers[Int($0)] })
        }
        for step in steps {
            // A step without a hold is a read of a seat map. `Translation` keeps it only if it
            // shows a seat.
            let member = step.hold.map { seats.count + Int($0) } ?? Int(step.observedSeats[0].seat)
            components[component(of: member)].steps.append(
                step.renumbered(hold: { holdNumbers[Int($0)] }, seat: { seatNumbers[Int($0)] }))
        }
        return components.filter { !$0.steps.isEmpty }
    }

    /// The input restricted to some seats. Holds keep their other seats, which are ignored.
    func restricted(toSeats kept: Set<Int32>) -> SearchInput {
        let isKept = holds.map { facts in facts.allSeats.contains { kept.contains($0) } }
        return part(holds: isKept, seats: seats.indices.map { kept.contains(Int32($0)) }, steps)
    }

    /// The input without some holds. Also drops observations of taken seats that one of those
    /// holds may explain.
    func without(holds dropped: Set<Int32>, _ lifetimes: Lifetimes) -> SearchInput {
        var steps = steps
        for index in steps.indices {
            let step = steps[index]
            steps[index].observedSeats.removeAll { observed in
                observed.kinds.isDisjoint(with: .free)
                    && lifetimes.holds(on: observed.seat).contains { hold in
                        dropped.contains(hold) && lifetimes.mayExplain(observed, of: step, hold)
                    }
            }
        }
        return part(
            holds: holds.indices.map { !dropped.contains(Int32($0)) },
            seats: seats.map { _ in true }, steps)
    }

    /// The input with only these answers. The other operations become unanswered.
    func answering(only steps: Set<Int32>) -> SearchInput {
        var input = self
        for index in input.steps.indices
        where !steps.contains(input.steps[index].operation) {
            input.steps[index].forgetAnswer()
        }
        input.steps.removeAll { $0.isIdle }
        input.collectHoldFacts()
        return input
    }

    /// The input as it was known at `time`, without later calls and answers.
    func until(_ time: Int64) -> SearchInput {
        var input = self
        input.steps.removeAll { $0.call > time }
        for index in input.steps.indices where input.steps[index].returned > time {
            input.steps[index].forgetAnswer()
        }
        input.steps.removeAll { $0.isIdle }
        input.collectHoldFacts()
        return input
    }

    private func part(holds keptHolds: [Bool], seats keptSeats: [Bool], _ steps: [Step])
        -> SearchInput
    {
        var part = SearchInput()
        let seatNumbers = keptSeats.indices.map { seat -> Int32 in
            guard keptSeats[seat] else { return Body.elsewhere }
            part.seats.append(seats[seat])
            return Int32(part.seats.count - 1)
        }
        let holdNumbers = keptHolds.indices.map { hold -> Int32 in
            // The -1 is never used, because the steps of dropped holds are skipped below.
            guard keptHolds[hold] else { return -1 }
            part.holds.append(holds[hold].renumbered { seatNumbers[Int($0)] })
            return Int32(part.holds.count - 1)
        }
        for step in steps {
            if let hold = step.hold, !keptHolds[Int(hold)] { continue }
            let step = step.renumbered(
                hold: { holdNumbers[Int($0)] }, seat: { seatNumbers[Int($0)] })
            if !step.isIdle { part.steps.append(step) }
        }
        return part
    }
}

extension HoldFacts {
    fileprivate func renumbered(_ seat: (Int32) -> Int32) -> HoldFacts {
        var facts = self
        for body in facts.bodies.indices {
            facts.bodies[body].seats = bodies[body].seats.map {
                $0 == Body.elsewhere ? Body.elsewhere : seat($0)
            }
        }
        return facts
    }
}

extension Step {
    /// Whether the step has no effect, claim or observation.
    fileprivate var isIdle: Bool { effect == nil && claim == nil && observedSeats.isEmpty }

    fileprivate mutating func forgetAnswer() {
        returned = Step.never
        claim = nil
        observedSeats = []
    }

    fileprivate func renumbered(hold: (Int32) -> Int32, seat: (Int32) -> Int32) -> Step {
        var step = self
        step.hold = self.hold.map(hold)
        step.observedSeats = observedSeats.compactMap { observed in
            let number = seat(observed.seat)
            return number == Body.elsewhere
                ? nil : ObservedSeat(seat: number, kinds: observed.kinds)
        }
        return step
    }
}

/// Union-find with path halving.
struct DisjointSets {
    private var parents: [Int]

    init(count: Int) { parents = Array(0..<count) }

    mutating func root(of member: Int) -> Int {
        var member = member
        while parents[member] != member {
            parents[member] = parents[parents[member]]
            member = parents[member]
        }
        return member
    }

    mutating func unite(_ a: Int, _ b: Int) {
        let (first, second) = (root(of: a), root(of: b))
        parents[max(first, second)] = min(first, second)
    }
}
