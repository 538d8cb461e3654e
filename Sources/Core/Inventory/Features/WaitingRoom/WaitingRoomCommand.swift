// Lists the waiting room's commands, answers and refusals, and passes each command to its rules in
// `QueueRules.swift`. The API calls a waiting room a queue.

import Primitives

package enum WaitingRoomCommand: Hashable, Sendable {
    case set(SetQueue)
    case join(JoinQueue)
    case admit(AdmitNext)

    var traits: FeatureCommandTraits {
        switch self {
        // Urgent, because an operator may need it to stop a rush.
        case .set(let command): .init(event: command.event, name: "set_queue", isUrgent: true)
        case .join(let command):
            .init(event: command.event, name: "join_queue", user: command.user)
        case .admit(let command): .init(event: command.event, name: "admit")
        }
    }

    func visit(_ visitor: inout some CommandVisitor, _ shard: ShardID) {
        switch self {
        case .set(let command): visitor.visit(command, shard)
        case .join(let command): visitor.visit(command, shard)
        case .admit(let command): visitor.visit(command, shard)
        }
    }
}

package enum WaitingRoomOutcome: Sendable {
    case queue(QueueView)
    /// The ticket for the user's new or existing place in the room.
    case ticket(TicketView, Replay)
}

package enum WaitingRoomRefusal: Hashable, Sendable {
    case admissionRequired(AdmissionError)
    case queueInvalid(QueueError)
}

extension ShardCommand {
    package static func setQueue(_ command: SetQueue) -> Self {
        .feature(.waitingRoom(.set(command)))
    }
    package static func joinQueue(_ command: JoinQueue) -> Self {
        .feature(.waitingRoom(.join(command)))
    }
    package static func admitNext(_ command: AdmitNext) -> Self {
        .feature(.waitingRoom(.admit(command)))
    }
}

extension Outcome {
    package static func queue(_ queue: QueueView) -> Self {
        .feature(.waitingRoom(.queue(queue)))
    }
    package static func ticket(_ ticket: TicketView, _ replay: Replay) -> Self {
        .feature(.waitingRoom(.ticket(ticket, replay)))
    }
}

extension Refusal {
    package static func admissionRequired(_ error: AdmissionError) -> Self {
        .feature(.waitingRoom(.admissionRequired(error)))
    }
    package static func queueInvalid(_ error: QueueError) -> Self {
        .feature(.waitingRoom(.queueInvalid(error)))
    }
}

extension WaitingRooms {
    func dryRun(_ command: WaitingRoomCommand, at now: WallTime, _ kernel: some WaitingRoomKernel)
        -> Outcome?
    {
        switch command {
        case .set(let command): decideQueue(command, at: now, kernel).answer
        case .join(let command): decideJoining(command, at: now, kernel).answer
        case .admit(let command): decideAdmission(command, at: now, kernel).answer
        }
    }

    mutating func apply(
        _ command: WaitingRoomCommand, at now: WallTime, _ kernel: inout some WaitingRoomKernel
    ) -> Outcome {
        switch command {
        case .set(let command):
            perform(decideQueue(command, at: now, kernel)) { $0.performQueue($1, at: now, &kernel) }
        case .join(let command):
            perform(decideJoining(command, at: now, kernel)) {
                $0.performJoining(command, $1, at: now, &kernel)
            }
        case .admit(let command):
            perform(decideAdmission(command, at: now, kernel)) {
                $0.performAdmission($1, at: now, &kernel)
            }
        }
    }
}

/// Why a buyer may not hold seats of an event that has a waiting room.
package enum AdmissionError: Hashable, Sendable {
    case noTicket
    /// The ticket doesn't belong to this user and event.
    case otherTicket
    /// The user's turn hasn't come yet.
    case waiting
    /// The user already has an order, or their turn has expired.
    case over
}

/// Why a waiting room's settings are refused.
package enum QueueError: Hashable, Sendable {
    case outOfRange
    /// A new waiting room needs a state.
    case noState
}
