// Remembers the calls of the last minute and their answers, within a limit in bytes.
//
// An answer may have kilobytes of metadata, but a call's id alone prevents a repetition. So the ids
// have half of the memory to themselves. If the answers need more than the other half, the oldest
// become `outcomeUnknown`.
//
// A crowd joins a waiting room by the thousands each second, and would push all other calls out. So
// places and wishes have a memory of their own. It forgets whole calls, because a user who asks
// again gets the same place or wish.

import Inventory
package import Primitives
package import Raft
import Wire

/// Names a call. It is a digest of the id that the caller has chosen, and of the request.
package struct CallID: Hashable, Sendable {
    package var high, low: UInt64
    package init(high: UInt64, low: UInt64) { (self.high, self.low) = (high, low) }

    init(_ bits: UInt128) {
        self.init(high: UInt64(bits >> 64), low: UInt64(truncatingIfNeeded: bits))
    }

    var bits: UInt128 { UInt128(high) << 64 | UInt128(low) }

    // swift-format-ignore: NoLeadingUnderscores
    /// `Dictionary` calls this in place of SipHash, which is slower. Its random seed still keeps
    /// callers from choosing ids that collide.
    package func _rawHashValue(seed: Int) -> Int {
        let seed = UInt64(truncatingIfNeeded: seed)
        return Int(truncatingIfNeeded: mix64(mix64(high ^ seed) ^ low))
    }

    /// The calls in the last minute of a log that ends at `last`, oldest first. A crowd's calls are
    /// left out, because they would push the others out.
    /// - Parameter entry: returns nil for an entry that the log no longer has.
    package static func recent(through last: LogIndex, entry: (LogIndex) -> Entry?) -> [CallID] {
        var calls: [CallID] = []
        var newest: WallTime?
        var index = last
        while index > .zero, calls.count < CallMemory.countMaxDefault, let entry = entry(index) {
            index = index.previous
            guard entry.kind == .commands, let head = CommandBatch.head(of: entry.data) else {
                continue
            }
            let end = newest ?? head.stamp
            newest = end
            guard head.level.hasCallsInEntries, end - head.stamp <= CallMemory.lifetime else {
                break
            }
            guard !CommandBatch.calls(of: entry.data).isEmpty,
                let batch = try? CommandBatch(decoding: entry.data)
            else { continue }
            for call in batch.calls.reversed() {
                let command = batch.commands[call.offset].unattributed
                if case .shard(_, .feature(let feature)) = command, feature.traits.user != nil {
                    continue
                }
                calls.append(CallID(call.id))
            }
        }
        return calls.reversed()
    }
}

/// Recent calls and their answers.
package struct CallMemory: Sendable {
    private var ofSale: CallRecords
    private var ofCrowd: CallRecords

    package static let bytesMaxDefault = 16 * 1_024 * 1_024
    /// The memory for one call without its answer, with the spare room in both tables.
    package static let bytesPerCall = 128
    fileprivate static let countMaxDefault = bytesMaxDefault / 2 / bytesPerCall
    fileprivate static let lifetime = Milliseconds.seconds(60)

    /// - Parameter bytesMax: the limit for a crowd's calls, and again for all others.
    package init(bytesMax: Int) {
        ofSale = CallRecords(bytesMax: bytesMax, keepsIDs: true)
        ofCrowd = CallRecords(bytesMax: bytesMax, keepsIDs: false)
    }

    package subscript(call: CallID) -> Answer? { ofSale[call] ?? ofCrowd[call] }

    /// The round of the newest call that was forgotten.
    var forgottenRound: ReadRound? {
        guard let ofCrowd = ofCrowd.forgottenRound else { return ofSale.forgottenRound }
        return max(ofCrowd, ofSale.forgottenRound ?? ofCrowd)
    }

    /// - Parameter round: the leader's round of heartbeats at the time of the answer.
    package mutating func record(_ answer: Answer, of call: CallID, in round: ReadRound = .zero) {
        if answer.isForCrowd {
            ofCrowd.record(answer, of: call, in: round)
        } else {
            ofSale.record(answer, of: call, in: round)
        }
    }

    /// Lets time pass, and forgets the calls that are a minute old.
    mutating func pass(_ span: Milliseconds) {
        ofSale.pass(span)
        ofCrowd.pass(span)
    }
}

/// Calls in the order in which they were answered.
private struct CallRecords: Sendable {
    private struct Record: Sendable {
        var call: CallID
        var answer: Answer
        /// The value of `age` when the record was made.
        var madeAt: Milliseconds
        var round: ReadRound
    }

    /// Oldest first.
    private var records = Ring<Record>()
    /// Each call's latest record, counted from the first that was ever made.
    private var numbers: [CallID: Int] = [:]
    private var forgottenCount = 0
    /// How many of the oldest records have lost their answers.
    private var strippedCount = 0
    private var answerBytes = 0
    private var age = Milliseconds.zero
    private let bytesMax: Int
    /// Whether old calls lose their answers before they are forgotten.
    private let keepsIDs: Bool
    private(set) var forgottenRound: ReadRound?

    init(bytesMax: Int, keepsIDs: Bool) {
        self.bytesMax = bytesMax
        self.keepsIDs = keepsIDs
    }

    subscript(call: CallID) -> Answer? {
        if records.isEmpty { return nil }
        return numbers[call].map { records[$0 - forgottenCount].answer }
    }

    mutating func record(_ answer: Answer, of call: CallID, in round: ReadRound) {
        if records.count * CallMemory.bytesPerCall >= bytesMax / 2 { forgetOldest() }
        numbers[call] = forgottenCount + records.count
        records.append(Record(call: call, answer: answer, madeAt: age, round: round))
        answerBytes += answer.estimatedBytes
        while answerBytes > bytesMax / 2 {
            if keepsIDs { stripOldest() } else { forgetOldest() }
        }
    }

    mutating func pass(_ span: Milliseconds) {
        age = age + span
        while let oldest = records.first, oldest.madeAt + CallMemory.lifetime <= age {
            forgetOldest()
        }
    }

    private mutating func stripOldest() {
        answerBytes -= records[strippedCount].answer.estimatedBytes
        records[strippedCount].answer = .outcomeUnknown
        strippedCount += 1
    }

    private mutating func forgetOldest() {
        guard let oldest = records.popFirst() else { return }
        if numbers[oldest.call] == forgottenCount { numbers[oldest.call] = nil }
        forgottenCount += 1
        strippedCount = max(0, strippedCount - 1)
        answerBytes -= oldest.answer.estimatedBytes
        forgottenRound = oldest.round
    }
}

extension Answer {
    fileprivate var isForCrowd: Bool {
        guard case .outcome(let outcome) = self else { return false }
        if case .feature(.waitingRoom(.ticket)) = outcome { return true }
        if case .feature(.wishes(.wish)) = outcome { return true }
        if case .refused(.feature(.waitingRoom)) = outcome { return true }
        return if case .refused(.feature(.wishes)) = outcome { true } else { false }
    }

    fileprivate var estimatedBytes: Int {
        if case .outcome(let outcome) = self { return outcome.estimatedBytes }
        if case .outcomeUnknown = self { return 0 }
        // The others are refusals of a request's seats or shape.
        if case .unknownSeats(let positions, _) = self { return 256 + 8 * positions.count }
        return 256
    }
}
