// Small tools that avoid copies and allocations on the hot path.

/// Add this as a field to a large struct to have it passed by address. Without it, each call of a
/// method that doesn't change the struct loads and copies the whole struct. Swift can't load a
/// struct that has a weak reference, because that makes the type what the compiler calls
/// address-only.
package struct InPlace: Sendable {
    private final class Nothing: Sendable {}
    private weak let nothing: Nothing?
    package init() { nothing = nil }
}

/// Stores a large optional value behind a reference. Use it for a field that is usually nil, so
/// that copies of its struct stay cheap.
@usableFromInline @propertyWrapper package enum Rare<Value> {
    case absent
    indirect case present(Value)

    @inlinable package init(wrappedValue: Value?) {
        if let wrappedValue { self = .present(wrappedValue) } else { self = .absent }
    }

    @inlinable package var wrappedValue: Value? {
        get { if case .present(let value) = self { value } else { nil } }
        set { self = Rare(wrappedValue: newValue) }
    }
}

extension Rare: Sendable where Value: Sendable {}
extension Rare: Equatable where Value: Equatable {}
extension Rare: Hashable where Value: Hashable {}

extension Array {
    /// Empties the array but keeps its capacity. If the array is already empty, this costs one
    /// comparison, a fraction of `removeAll(keepingCapacity:)`. That matters because most of a
    /// core's effects are empty after most inputs.
    @inlinable package mutating func clear() {
        if !isEmpty { removeAll(keepingCapacity: true) }
    }

    /// Takes the array's storage, emptied, so that it can be filled again without an allocation.
    /// Copies of the array keep their elements.
    @inlinable package mutating func recycle() -> Self {
        var storage = Self()
        swap(&storage, &self)
        storage.clear()
        return storage
    }
}
