package import Primitives

/// The fields that `FeatureLevel.ninth` added to a waiting room.
package struct QueueTerms: Hashable, Sendable {
    /// The clock that ends turns. The times in admissions refer to this clock.
    package var turns: TurnClock
    /// Nil if there is no draw, or if an earlier version promised a draw that depends only on its
    /// secret.
    package var draw: EntryDraw?
    package init(turns: TurnClock, draw: EntryDraw? = nil) {
        self.turns = turns
        self.draw = draw
    }
}

/// A clock that runs only while seats can be taken. Turns end by this clock, so a paused sale
/// doesn't use them up. Nothing has to happen at the moment when the sale opens or closes, because
/// the elapsed time is computed from the event's times when the clock is read.
package struct TurnClock: Hashable, Sendable {
    /// The clock's reading at `at`, which is a time on the log's clock.
    package var time: WallTime
    package var at: WallTime
    package init(time: WallTime, at: WallTime) {
        self.time = time
        self.at = at
    }
}

extension QueueTerms: FieldValue {
    package static var blank: Self { QueueTerms(turns: TurnClock(time: .zero, at: .zero)) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Fault) {
        try visitor.field("turn_time", &turns.time)
        try visitor.field("turn_time_at", &turns.at)
        try visitor.field("draw", &draw)
    }
}
