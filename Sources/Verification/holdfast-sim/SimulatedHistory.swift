import Inventory
import NodeCore
import Primitives
import SaleChecks
import Simulation

/// Passes a simulated run's requests and answers to the linearizability checker, which knows only
/// the API's contract. Unlike the simulator's own checks, it never asks the inventory what it would
/// have answered.
enum SimulatedHistory {
    private static let stepsMax = 200_000

    /// Answers that no order of the requests explains. Empty if the checker can't judge this run.
    static func violations(of run: SimulationRun) -> [Violation] {
        guard run.scenario.isCheckable else { return [] }
        let offers = offers(of: run)
        let offered = Set(
            offers.compactMap { if case .hold(let hold, _) = $0.action { hold.key } else { nil } })
        let history = History(
            clockTolerance: run.scenario.clockTolerance,
            operations: offers
                + run.cluster.history.calls.compactMap { call in
                    call.action(withOffers: offered).map { action in
                        History.Operation(
                            process: 0, call: History.Instant(call.calledAt), action: action)
                    }
                })
        let verdict = LinearizabilityCheck.verdict(
            of: history, limits: LinearizabilityCheck.Limits(stepsMax: stepsMax))
        guard case .contradictory(let contradictions) = verdict.judgement else { return [] }
        return contradictions.prefix(3).map { contradiction in
            let operations = contradiction.operations.prefix(8).map {
                "\(history.operations[$0])"
            }
            return Violation(
                .contract, "\(contradiction.reason): \(operations.joined(separator: "; "))")
        }
    }

    /// Returns the holds that were offered to waiting buyers, from the feed. The history knows the
    /// commit index only at the start of each call. So an offer is placed between the last call
    /// that began before its log entry was committed, and the next call.
    private static func offers(of run: SimulationRun) -> [History.Operation] {
        guard run.scenario.clientLoad.hasWishes else { return [] }
        let calls = run.cluster.history.calls
        var position: FeedPosition?
        return recorder.offers(in: run.cluster.safety.sale.inventory, after: &position) { change in
            let next = calls.partitionIndex { $0.from >= change.index }
            let end = next < calls.count ? calls[next].calledAt : run.cluster.time
            return History.Instant(calls[next - 1].calledAt)...History.Instant(end)
        }
    }
}

private let recorder = HistoryRecorder { NodeSale.seat(Int($0.rawValue)) }

extension History.Instant {
    fileprivate init(_ time: UInt64) {
        self.init(nanoseconds: NodeCluster.epoch.rawValue * 1_000_000 + Int64(time))
    }
}

extension NodeHistory.Call {
    /// Nil for requests that histories don't cover.
    /// - Parameter offered: the ids of the wishes that got an offer at some time.
    fileprivate func action(withOffers offered: Set<String>) -> History.Action? {
        let returned = History.Instant(endedAt)
        switch operation {
        case .write(.feature(.wishes(.withdraw(let withdrawal)))):
            // Withdrawing a wish (a standing request for seats) releases its offer, if it has one
            // by then. The answer doesn't say, so this is a release with an unknown outcome.
            return offered.contains(withdrawal.wish.text)
                ? .release(hold: withdrawal.wish.offeredHold.text, .unknown) : nil
        case .write(let write):
            guard case .shard(_, let command)? = write.command(paymentDeadline: .zero) else {
                return nil
            }
            return recorder.action(command, recorded, at: returned)
        case .read(.hold(let hold), let consistency):
            return recorder.read(hold, consistency.recorded, recorded, at: returned)
        case .read(.seatMap(let event, _), let consistency):
            guard case .seatMap(let map)? = answer else {
                let outcome = recorder.outcome(recorded, returned) { _ in
                    [History.SeatView]?.none
                }
                return .readSeats(event: event.text, consistency.recorded, outcome)
            }
            let seats = map.states.enumerated().map { (SeatIndex(UInt32($0)), $1) }
            return .readSeats(
                event: event.text, consistency.recorded,
                .ok(recorder.seats(seats), at: returned))
        case .read, .administer: return nil
        }
    }

    private var recorded: RecordedAnswer {
        switch answer {
        case nil, .outcomeUnknown?: .unknown
        // A retry was refused, but an earlier attempt, whose answer was lost, may have succeeded.
        case .outcome(.refused)? where isAfterLostAnswer: .unknown
        case .outcome(let outcome)?: .outcome(outcome)
        case .paymentPending(let order)?, .paymentAwaits(let order, _)?: .paymentUnderWay(order)
        case let other?: .other(code: "\(other)")
        }
    }
}

extension Consistency {
    fileprivate var recorded: History.Consistency {
        switch self {
        case .local: .local
        case .linearizable: .linearizable
        }
    }
}
