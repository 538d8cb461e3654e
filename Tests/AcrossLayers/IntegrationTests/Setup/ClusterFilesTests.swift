import Foundation
import Glibc
import SystemIO
import Testing

// The configurations that the tests derive from the project's examples.

@Suite struct ClusterFilesTests {
    /// The examples' own ports are as likely as any others to be free.
    @Test func configurationKeepsAPortThatTheExampleAlsoUses() throws {
        let files = try ClusterFiles(.one, ports: [10_100, 10_101, 10_102])
        let text = try files.folder.text("node-1/config.json")
        #expect(text.contains(#""http_listen": "127.0.0.1:10100""#))
        #expect(text.contains(#""raft_listen": "127.0.0.1:10101""#))
        #expect(text.contains(#""url": "http://127.0.0.1:10102""#))
    }

    /// A child process shares its parent's sockets for a moment while it starts.
    @Test func probingAFreePortDoesNotBlockItsListener() throws {
        let port = try freePorts(1)[0]
        let found = try loopbackSocket(port, bind)
        defer { close(found) }
        let listener = try ListeningSocket(at: .loopback(port))
        #expect(listener.address.port == port)
        #expect(throws: SystemError.self) { try loopbackSocket(port, bind) }
    }
}
