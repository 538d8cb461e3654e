extension String {
    /// Compares bytes, because the result of `==` depends on the version of the standard library,
    /// and nodes may run different ones.
    package func hasSameUTF8(as other: String) -> Bool { utf8.elementsEqual(other.utf8) }
}
