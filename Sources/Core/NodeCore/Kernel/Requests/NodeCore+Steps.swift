// Carries a request through several commands, called steps.
//
// A command changes only one shard, so a request that concerns several shards takes several
// commands. Examples are an exchange between events and the erasure of a user's personal data. Each
// step follows from applied state, so a retry or the next leader can go on.

import Inventory

/// How a request continues once a command that it waits for is applied.
enum Continuation: Sendable {
    /// The command has prepared the write, for example by locking the old seats of an exchange. The
    /// write is now planned again.
    case plan(WriteOperation)
    /// The write is done, and the command was one of its consequences, such as freeing those old
    /// seats. The request is now answered with this outcome.
    case conclude(Outcome)
}

extension NodeCore {
    mutating func enqueue(
        _ command: Command, for request: RequestID, then next: Continuation,
        _ effects: inout Effects
    ) {
        continuations[request] = next
        enqueue(command, .step(request), &effects)
    }

    mutating func continueSteps(of request: RequestID, _ effects: inout Effects) {
        switch continuations.removeValue(forKey: request) {
        // Plan the write again once this leadership is confirmed.
        case .plan(let operation)?: reads.append(.plan(request, operation))
        case .conclude(let outcome)?: conclude(request, outcome, &effects)
        case nil: break
        }
    }

    /// Called when a step can't be applied here, for example because leadership is lost. If the
    /// write itself is done, its client still gets the outcome, and the leader's regular search
    /// finds the remaining steps (`proposeMoveSteps`).
    mutating func giveUpSteps(of request: RequestID, _ reply: Answer, _ effects: inout Effects) {
        switch continuations.removeValue(forKey: request) {
        case .plan?: answer(request, reply, &effects)
        case .conclude(.order(let order, let replay))?:
            answer(request, .outcome(.order(inventory.withLinks(order), replay)), &effects)
        case .conclude(let outcome)?: answer(request, .outcome(outcome), &effects)
        case nil: break
        }
    }

    /// Answers a write, as soon as its consequences in other shards are visible, too.
    @inline(__always)
    mutating func conclude(_ request: RequestID, _ outcome: Outcome, _ effects: inout Effects) {
        guard case .order(let order, let replay) = outcome else {
            if case .orders(let orders, let replay) = outcome {
                let linked = orders.map { inventory.withLinks($0) }
                return answer(request, .outcome(.orders(linked, replay)), &effects)
            }
            return answer(request, .outcome(outcome), &effects)
        }
        // After an exchange between events, the old order's shard may still have to free its seats.
        // `withLinks` adds the ids of the orders that this one was exchanged from or for.
        if let step = moveStep(after: order) {
            return enqueue(step, for: request, then: .conclude(outcome), &effects)
        }
        answer(request, .outcome(.order(inventory.withLinks(order), replay)), &effects)
    }
}
