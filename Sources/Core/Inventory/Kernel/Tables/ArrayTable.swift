import Primitives

/// An array with an index type of its own.
struct ArrayTable<Index: TableIndex, Element: Sendable>: RandomAccessCollection, Sendable {
    typealias Indices = Range<Index>
    private var elements: [Element] = []

    var startIndex: Index { Index(position: 0) }
    var endIndex: Index { Index(position: elements.count) }

    /// A getter would copy the whole element to read one field.
    subscript(index: Index) -> Element {
        unsafeAddress {
            elements.withUnsafeBufferPointer { all in
                guard all.indices.contains(index.position), let start = all.baseAddress else {
                    invariantFailure("there is no record at \(index.position)")
                }
                return start + index.position
            }
        }
        _modify { yield &elements[index.position] }
    }

    func partitionIndex(where isBeyond: (Element) -> Bool) -> Index {
        Index(position: elements.partitionIndex(where: isBeyond))
    }

    mutating func append(_ new: Element) { elements.append(new) }
    mutating func insert(_ new: Element, at index: Index) {
        elements.insert(new, at: index.position)
    }
    mutating func remove(at index: Index) -> Element { elements.remove(at: index.position) }
}
