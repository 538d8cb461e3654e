/// A property that must hold for every input, but fails for this one.
package struct BrokenProperty: Error, Hashable, Sendable, CustomStringConvertible {
    package let description: String
    package init(_ description: String) { self.description = description }
}

/// Throws unless the condition holds.
func require(
    _ condition: Bool, _ property: @autoclosure () -> String
) throws(BrokenProperty) {
    if !condition { throw BrokenProperty(property()) }
}

/// Unwraps the value, or throws.
func require<Value>(
    _ value: Value?, _ property: @autoclosure () -> String
) throws(BrokenProperty) -> Value {
    guard let value else { throw BrokenProperty(property()) }
    return value
}
