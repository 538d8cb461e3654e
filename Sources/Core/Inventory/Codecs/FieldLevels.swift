import Primitives

// Keeps new fields out of the log until every member can read them.
//
// During an upgrade, a leader must not propose a field that some member is too old for. A field's
// feature level is declared once, by its line in `visitAddedFields` or by the `CommandKind` that it
// needs. The functions here take the level from there, so that no caller repeats it.
//
// For example, `ResendTickets` declares `address_key` with `since: .v11, before: .omitted`. In a
// cluster at level 10, `readable(at:)` returns the command without that field.

/// What happens to a field while a member is too old for it. If its declaration names no fallback,
/// the request is refused.
package enum FieldFallback {
    /// `readable(at:)` leaves the field out, and the client isn't told.
    case omitted
    /// The request goes back to the API before any rule sees the field. The API then repeats the
    /// request without the field, and warns the client.
    case ignoredWithWarning
}

extension CommandRecord {
    /// The command without the fields that are `omitted` at this level.
    package func readable(at level: FeatureLevel) -> Self {
        var record = self
        var omission = Omission(level: level)
        record.visitAddedFields(&omission)
        return record
    }

    /// Leaves out a field if it has this value and is too new for the level. This is for values
    /// that would change nothing, such as the removal of something that no row can have yet.
    package mutating func omit<Value: Equatable>(
        _ field: WritableKeyPath<Self, Value?>, if noOp: Value, at level: FeatureLevel
    ) {
        guard self[keyPath: field] == noOp else { return }
        // Find the field's level by measuring a command that has only this field.
        var alone = Self.blank
        alone[keyPath: field] = noOp
        if level < alone.featureLevel { self[keyPath: field] = nil }
    }
}

extension FeatureLevel {
    /// Whether the command has a field that is `ignoredWithWarning` at this level.
    package func ignoresField(of command: ShardCommand) -> Bool {
        // The shard doesn't matter for measuring, so any will do.
        self < .current && self < Command.shard(.system, command).measure.levelOfLenientFields
    }
}

/// Sets the `omitted` fields to nil if they are too new for the level.
private struct Omission: NumberedFieldVisitor {
    typealias Failure = Never
    let level: FeatureLevel

    func added<Value: FieldValue>(_: UInt8, _: StaticString, _: inout Value?, since _: FeatureLevel)
    {}

    func added<Value: FieldValue>(
        _: UInt8, _: StaticString, _ value: inout Value?, since first: FeatureLevel,
        before fallback: FieldFallback
    ) { if fallback == .omitted, level < first { value = nil } }
}
