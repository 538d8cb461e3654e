import Primitives

// During an upgrade, a leader must not propose a field that some member can't read. A field's level
// stands only in its declaration, which is its line in `visitAddedFields` or the kind that it
// needs. The functions here take the level from there, so that no caller repeats it.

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
        var (record, omission) = (self, Omission(level: level))
        record.visitAddedFields(&omission)
        return record
    }

    /// Leaves out a field if it has this value and is too new for the level. This is for values
    /// that would change nothing, such as the removal of something that no row can have yet.
    package mutating func omit<Value: Equatable>(
        _ field: WritableKeyPath<Self, Value?>, if idle: Value, at level: FeatureLevel
    ) {
        guard self[keyPath: field] == idle else { return }
        var alone = Self.blank
        alone[keyPath: field] = idle
        if level < alone.featureLevel { self[keyPath: field] = nil }
    }
}

extension FeatureLevel {
    /// Whether the command has a field that is `ignoredWithWarning` at this level.
    package func ignoresField(of command: ShardCommand) -> Bool {
        self < .current && self < Command.shard(.system, command).measure.levelOfLenientFields
    }
}

private struct Omission: NumberedFieldVisitor {
    typealias Fault = Never
    let level: FeatureLevel

    func added<Value: FieldValue>(_: UInt8, _: StaticString, _: inout Value?, since _: FeatureLevel)
    {}

    func added<Value: FieldValue>(
        _: UInt8, _: StaticString, _ value: inout Value?, since first: FeatureLevel,
        before fallback: FieldFallback
    ) { if fallback == .omitted, level < first { value = nil } }
}
