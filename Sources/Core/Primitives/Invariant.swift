/// Ends the process with `message` unless `condition` holds.
///
/// The standard library's `precondition` drops its message in optimised builds, where operators
/// need it most. This function keeps it. If a message begins with an invariant's number,
/// `Invariants.md` explains it. Each part of the program has its own range of numbers:
///
/// 01 to 19: `Raft`. 20 to 29: `WriteAheadLog`. 30 to 39: `NodeCore`. 40 to 49: `Inventory` and
/// `Wire`. 50 to 59: HTTP and connections to peers. 60 to 69: payments. 70 to 79: `NodeRuntime` and
/// `NodeDirectory`. 80 to 89: `SeatStore`. 90 to 99: `API`.
@inlinable
package func invariant(
    _ condition: @autoclosure () -> Bool, _ message: @autoclosure () -> String,
    file: StaticString = #fileID, line: UInt = #line
) {
    if !condition() { invariantFailure(message(), file: file, line: line) }
}

/// Ends the process with `message`, because it is in a state that should be impossible.
@inlinable
package func invariantFailure(
    _ message: @autoclosure () -> String, file: StaticString = #fileID, line: UInt = #line
) -> Never {
    fatalError(message(), file: file, line: line)
}
