/// One page of a public list that is sent as lines of text.
package struct ListPage: Sendable {
    package var lines: [UInt8]
    /// Reads the next page. Nil at the end of the list.
    package var next: ReadOperation?
}
