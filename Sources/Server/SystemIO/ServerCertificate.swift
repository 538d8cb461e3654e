import CLinux
import Glibc
package import Primitives

/// What a TLS handshake shows of a server's certificate. It is verified against the same
/// authorities as in `Tunnel`.
package enum ServerCertificate: Sendable {
    case valid(until: WallTime)
    case invalid(reason: String)
    /// The handshake didn't get as far as the certificate.
    case unknown(reason: String)

    /// Connects to this one of the host's addresses, and blocks until the handshake has ended.
    /// - Parameter origin: such as `https://shop.example`.
    package init(of origin: String, at address: SocketAddress, timeout: Milliseconds) {
        guard let curl = Curl.shared, let handle = curl.open() else {
            self = .unknown(reason: "libcurl is missing")
            return
        }
        let message = UnsafeMutablePointer<CChar>.allocate(capacity: Curl.errorBytes)
        message.initialize(repeating: 0, count: Curl.errorBytes)
        // A `curl_slist` with one element: its text, and no successor.
        let route = UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>.allocate(capacity: 2)
        route.initialize(repeating: nil, count: 2)
        route[0] = strdup("::\(address)")
        defer {
            curl.close(handle)
            message.deallocate()
            free(route[0])
            route.deallocate()
        }
        curl.set(.errorBuffer, of: handle, toText: message)
        curl.set(.url, of: handle, toText: origin)
        curl.set(.connectTo, of: handle, to: Int(bitPattern: route))
        curl.set(.connectTimeoutMilliseconds, of: handle, to: Int(timeout.rawValue))
        for flag in [Curl.Option.connectOnly, .proxyTunnel, .noSignal, .certificateInfo] {
            curl.set(flag, of: handle, to: 1)
        }
        if let file = secure_getenv("SSL_CERT_FILE"), file.pointee != 0 {
            curl.set(.certificateFile, of: handle, toText: file)
        }
        let code = curl.perform(handle)
        let reason = String(cString: message)
        if code == Curl.unverifiedPeer {
            self = .invalid(reason: reason)
        } else if code != 0 {
            self = .unknown(reason: reason)
        } else if let seconds = curl.certificateEnd(of: handle), (0..<1 << 40).contains(seconds) {
            self = .valid(until: WallTime(Int64(seconds) * 1_000))
        } else {
            self = .unknown(reason: "libcurl doesn't say when it expires")
        }
    }
}
