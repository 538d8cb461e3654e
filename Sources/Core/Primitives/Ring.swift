/// A first-in, first-out queue with an optional limit. Every operation takes constant time on
/// average. As a collection, its indices count from the front.
///
/// Slots are allocated as needed, doubling each time, because there may be tens of thousands of
/// rings that never hold more than one element. A slot is emptied as soon as its element leaves.
@usableFromInline package struct Ring<Element> {
    /// The most elements that the ring can hold.
    @usableFromInline package let capacity: Int
    @usableFromInline var slots: [Element?] = []
    @usableFromInline var head = 0
    @usableFromInline var used = 0

    /// An empty ring for up to `capacity` elements. `capacity` must be at least 1.
    @inlinable package init(capacity: Int = .max) {
        invariant(capacity > 0, "a ring of capacity \(capacity) holds nothing")
        self.capacity = capacity
    }

    /// Whether `offer(_:)` would refuse an element.
    @inlinable package var isFull: Bool { used == capacity }

    /// Adds an element at the back. Returns false, and changes nothing, if the ring is full.
    @inlinable package mutating func offer(_ element: Element) -> Bool {
        guard used < capacity else { return false }
        if used == slots.count { grow() }
        slots[slot(used)] = element
        used += 1
        return true
    }

    /// Adds an element at the back. The ring must not be full.
    @inlinable package mutating func append(_ element: Element) {
        let hasSpace = offer(element)
        invariant(hasSpace, "a ring of capacity \(capacity) is full")
    }

    /// Removes and returns everything.
    @inlinable package mutating func popAll() -> Self {
        defer { self = Ring(capacity: capacity) }
        return self
    }

    /// Removes and returns the element at the front; nil if the ring is empty.
    @inlinable package mutating func popFirst() -> Element? {
        guard used > 0 else { return nil }
        let element = slots[head].take()
        head = slot(1)
        used -= 1
        return element
    }

    @inlinable func slot(_ position: Int) -> Int {
        let slot = head + position
        return slot < slots.count ? slot : slot - slots.count
    }

    @inlinable mutating func grow() {
        var larger = [Element?](repeating: nil, count: Swift.min(Swift.max(used * 2, 2), capacity))
        for position in 0..<used { larger[position] = slots[slot(position)].take() }
        slots = larger
        head = 0
    }
}

extension Ring: RandomAccessCollection, MutableCollection {
    @inlinable package var startIndex: Int { 0 }
    @inlinable package var endIndex: Int { used }

    /// The element at `position` from the front, which must be in 0..<count.
    @inlinable package subscript(position: Int) -> Element {
        get {
            invariant(position >= 0 && position < used, "\(position) of a ring of \(used)")
            guard let element = slots[slot(position)] else {
                invariantFailure("an empty slot at \(position) of a ring of \(used)")
            }
            return element
        }
        set {
            invariant(position >= 0 && position < used, "\(position) of a ring of \(used)")
            slots[slot(position)] = newValue
        }
    }
}

extension Ring: Sendable where Element: Sendable {}
