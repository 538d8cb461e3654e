import Foundation
import Testing

/// A port on loopback.
final class Listener: Sendable {
    let url: URL
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)

    /// - Parameter refuses: only reserves the port, so that no other test gets it.
    init(refuses: Bool = false) throws {
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = INADDR_LOOPBACK.bigEndian
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isReady = withUnsafeMutablePointer(to: &address) { [descriptor] in
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, length) == 0 && (refuses || listen(descriptor, 128) == 0)
                    && getsockname(descriptor, $0, &length) == 0
            }
        }
        try #require(isReady)
        url = try #require(URL(string: "http://127.0.0.1:\(address.sin_port.bigEndian)"))
    }

    deinit { close(descriptor) }
}
