import Glibc
import Primitives
import Synchronization
import SystemIO
import Testing

@testable import HTTPConnections

@Test func nameThatHasMovedIsFoundAgainAfterAFailedLookup() throws {
    let old = [try #require(SocketAddress("127.0.0.1:1"))]
    let new = [try #require(SocketAddress("127.0.0.2:1"))]
    let answers = Mutex<[[SocketAddress]?]>([nil, old])
    let found = KnownAddresses { answers.withLock { $0.popLast() ?? new } }
    let known = try #require(found)
    var seen: [[SocketAddress]] = []
    for round in 0..<Int64(3_000) where seen.last != new {
        seen.append(known.latest(at: .zero + .seconds(10 * round)))
        usleep(10_000)
    }
    #expect(seen.last == new)
    #expect(seen.dropLast().allSatisfy { $0 == old })
}
