import Primitives

/// How much the other side can make a parser read or keep in memory.
package struct HTTPLimits: Hashable, Sendable {
    /// The start line, the fields and their final CRLF together. Also the limit of a trailer
    /// section. At most 65,535.
    package var headBytesMax: Int
    /// The request target.
    package var targetBytesMax: Int
    /// Field lines in one section.
    package var fieldCountMax: Int
    /// A decoded body, unless the caller sets another limit after the head.
    package var bodyBytesMax: Int

    /// The limits of the HTTP contract: 16 KiB, 8 KiB, 100 fields, 64 KiB.
    package init(
        headBytesMax: Int = 16 * 1_024, targetBytesMax: Int = 8 * 1_024,
        fieldCountMax: Int = 100, bodyBytesMax: Int = 64 * 1_024
    ) {
        invariant(
            (1...Int(UInt16.max)).contains(headBytesMax) && targetBytesMax > 0 && fieldCountMax > 0
                && bodyBytesMax >= 0,
            "HTTPLimits: head \(headBytesMax), target \(targetBytesMax), "
                + "fields \(fieldCountMax), body \(bodyBytesMax)")
        self.headBytesMax = headBytesMax
        self.targetBytesMax = targetBytesMax
        self.fieldCountMax = fieldCountMax
        self.bodyBytesMax = bodyBytesMax
    }

    /// For responses from other people's servers, which may add many long security headers.
    package static func foreign(bodyBytesMax: Int) -> HTTPLimits {
        HTTPLimits(headBytesMax: Int(UInt16.max), fieldCountMax: 1_000, bodyBytesMax: bodyBytesMax)
    }
}
