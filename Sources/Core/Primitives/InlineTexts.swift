// Two ways to keep a request's texts without allocating a `String` for each.

/// A list of texts that needs no allocation if they are few and short, like a hold's seat names.
@usableFromInline @propertyWrapper package struct InlineTexts: Sendable {
    /// The first texts, one after the other: at most eight, with 112 bytes in all.
    @usableFromInline var bytes = InlineArray<112, UInt8>(repeating: 0)
    /// Where each of these starts, and then where the last one ends. For "A-1" and "A-10", that is
    /// 0, 3 and 7.
    @usableFromInline var starts = InlineArray<9, UInt8>(repeating: 0)
    @usableFromInline var inlineCount: UInt8 = 0
    /// The first text that didn't fit, and all after it.
    @usableFromInline var further: [String] = []

    package init() {}

    package init(wrappedValue: [String]) {
        for var text in wrappedValue { text.withUTF8 { append($0) } }
    }

    package var wrappedValue: [String] {
        get {
            (0..<Int(inlineCount)).map { index in
                withText(at: index) { String(decoding: $0, as: UTF8.self) }
            } + further
        }
        set { self = Self(wrappedValue: newValue) }
    }

    @inlinable package var projectedValue: Self { self }

    @inlinable package var count: Int { Int(inlineCount) + further.count }

    /// - Parameter text: valid UTF-8.
    package mutating func append(_ text: UnsafeBufferPointer<UInt8>) {
        let index = Int(inlineCount)
        let start = Int(starts[index])
        guard further.isEmpty, index + 1 < starts.count, text.count <= bytes.count - start else {
            return further.append(String(decoding: text, as: UTF8.self))
        }
        withUnsafeMutableBytes(of: &bytes) {
            $0.assumingMemoryBound(to: UInt8.self).put(text, at: start)
        }
        starts[index + 1] = UInt8(start + text.count)
        inlineCount += 1
    }

    /// Lends the UTF-8 bytes of one text.
    @inlinable package func withText<Result>(
        at index: Int, _ use: (UnsafeBufferPointer<UInt8>) -> Result
    ) -> Result {
        guard index < inlineCount else {
            var text = further[index - Int(inlineCount)]
            return text.withUTF8(use)
        }
        let range = Int(starts[index])..<Int(starts[index + 1])
        return withUnsafeBytes(of: bytes) {
            use($0.assumingMemoryBound(to: UInt8.self).extracting(range))
        }
    }
}

/// Text that stays in the bytes in which it arrived, because a `String` of more than 15 bytes needs
/// an allocation. It keeps all those bytes alive, so don't store it beyond its request.
@usableFromInline @propertyWrapper package struct SharedText: Hashable, Sendable {
    @usableFromInline package var utf8: ArraySlice<UInt8>

    @inlinable package init(utf8: ArraySlice<UInt8>) { self.utf8 = utf8 }

    package init(wrappedValue: String) { utf8 = ArraySlice(wrappedValue.utf8) }

    @inlinable package static var empty: Self { Self(utf8: ArraySlice()) }

    package var wrappedValue: String {
        get { utf8.withUnsafeBufferPointer { String(decoding: $0, as: UTF8.self) } }
        set { self = Self(wrappedValue: newValue) }
    }

    @inlinable package var projectedValue: Self { self }
}
