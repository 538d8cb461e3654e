import CLinux
import Glibc
package import Primitives

/// A connection that libcurl makes, with TLS for an `https://` origin. A thread copies bytes
/// between it and an ordinary socket, so `HTTPClient` works the same with and without TLS.
///
/// libcurl verifies the server's certificate against the system's authorities, and against those in
/// the file that `SSL_CERT_FILE` names. It also follows `https_proxy`.
package enum Tunnel {
    /// The first byte from the socket if the connection was made. Otherwise the socket delivers the
    /// reason as text.
    package static let established: UInt8 = 0

    /// Throws if a URL needs libcurl and it is missing, so that a long-running program fails at
    /// startup instead of at each request.
    package static func requireLibrary(for urls: [String]) throws(SystemError) {
        if urls.contains(where: { $0.lowercased().hasPrefix("https:") }) { _ = try library() }
    }

    private static func library() throws(SystemError) -> Curl {
        guard let curl = Curl.shared else {
            throw SystemError(
                operation: "https needs libcurl (the package libcurl4)", errno: ENOENT)
        }
        return curl
    }

    /// Begins to connect. Closing the socket ends the connection and its thread.
    /// - Parameters:
    ///   - origin: such as `https://shop.example:443`.
    ///   - address: the only one of the host's addresses to connect to. The certificate must still
    ///     be valid for the host. A proxy resolves the host by itself.
    package static func open(
        to origin: String, at address: SocketAddress? = nil, timeout: Milliseconds
    ) throws(SystemError) -> StreamSocket {
        let curl = try library()
        var ends: [Int32] = [0, 0]
        let type = streamType | Int32(SOCK_CLOEXEC.rawValue)
        try checked("socketpair") { socketpair(AF_UNIX, type, 0, &ends) }
        let socket = StreamSocket(Descriptor(owning: ends[0]))
        let local = ends[1]
        _ = fcntl(ends[0], F_SETFL, O_NONBLOCK)
        do {
            _ = try Thread.start(name: "tunnel") { run(curl, origin, address, timeout, local) }
        } catch {
            close(local)
            throw error
        }
        return socket
    }

    private static func run(
        _ curl: Curl, _ origin: String, _ address: SocketAddress?, _ timeout: Milliseconds,
        _ local: Int32
    ) {
        defer { close(local) }
        // Signals are for the program's own threads, and OpenSSL's writes may raise SIGPIPE.
        var signals = sigset_t()
        sigfillset(&signals)
        pthread_sigmask(SIG_BLOCK, &signals, nil)
        guard let handle = curl.open() else { return }
        let reason = UnsafeMutablePointer<CChar>.allocate(capacity: Curl.errorBytes)
        reason.initialize(repeating: 0, count: Curl.errorBytes)
        // A `curl_slist` with one element: its text, and no successor.
        let addresses = UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>.allocate(capacity: 2)
        addresses.initialize(repeating: nil, count: 2)
        if let address { addresses[0] = strdup(resolution(of: origin, to: address)) }
        defer {
            curl.close(handle)
            reason.deallocate()
            free(addresses[0])
            addresses.deallocate()
        }
        func connect(authorities: () -> Void) -> Int32 {
            curl.reset(handle)
            curl.set(.errorBuffer, of: handle, toText: reason)
            curl.set(.url, of: handle, toText: origin)
            curl.set(.httpVersion, of: handle, to: Curl.http11)
            curl.set(.connectTimeoutMilliseconds, of: handle, to: Int(timeout.rawValue))
            for flag in [Curl.Option.connectOnly, .proxyTunnel, .noSignal] {
                curl.set(flag, of: handle, to: 1)
            }
            if addresses[0] != nil {
                curl.set(.resolve, of: handle, to: Int(bitPattern: addresses))
            }
            authorities()
            return curl.perform(handle)
        }
        func connectAndCacheAuthorities(_ authorities: () -> Void) -> Int32 {
            let store = CertificateStore(curl)
            let code = connect {
                authorities()
                store?.attach(to: handle, of: curl)
            }
            if code == 0 { store?.makeCurrent() }
            return code
        }
        var code = Curl.unverifiedPeer
        if let store = CertificateStore.current {
            code = withExtendedLifetime(store) { connect { store.attach(to: handle, of: curl) } }
        }
        // Without a cached store, or if it doesn't verify the server, load the authorities. The
        // server's authority may have been installed since the store was loaded.
        if code == Curl.unverifiedPeer {
            if let file = secure_getenv("SSL_CERT_FILE"), file.pointee != 0 {
                code = connectAndCacheAuthorities {
                    curl.set(.certificateFile, of: handle, toText: file)
                }
            } else {
                // Besides the file of all authorities, Debian's libcurl has a folder of them, from
                // which it reads only the one that it needs. Try that alone first.
                code = connectAndCacheAuthorities { curl.set(.certificateFile, of: handle, to: 0) }
                if code == Curl.unverifiedPeer { code = connectAndCacheAuthorities {} }
            }
        }
        guard code == 0 else {
            _ = write(reason, strlen(reason), to: local)
            return
        }
        if write([established], 1, to: local) { copy(curl, handle, local) }
    }

    /// An entry for CURLOPT_RESOLVE(3), such as `shop.example:443:[::1]`.
    private static func resolution(of origin: String, to address: SocketAddress) -> String {
        let host = origin.drop { $0 != "/" }.dropFirst(2).prefix { $0 != ":" }
        let port = ":\(address.port)"
        return "\(host)\(port):\(address.description.dropLast(port.count))"
    }

    /// Copies in both directions until either side closes.
    private static func copy(_ curl: Curl, _ handle: Curl.Handle, _ local: Int32) {
        let size = 64 * 1_024
        let incoming = UnsafeMutableRawPointer.allocate(byteCount: 2 * size, alignment: 1)
        defer { incoming.deallocate() }
        let outgoing = incoming + size
        let remote = curl.socket(of: handle)
        var unsent = 0..<0
        while true {
            var count = 0
            // TLS may hold decrypted bytes that `poll` knows nothing of, so read until none remain.
            while case let code = curl.receive(handle, incoming, size, &count), code != Curl.again {
                guard code == 0, count > 0, write(incoming, count, to: local) else { return }
            }
            if !unsent.isEmpty {
                let code = curl.send(handle, outgoing + unsent.lowerBound, unsent.count, &count)
                // After an error, drop the unsent bytes but go on, because the server's response
                // may still be readable.
                if code != Curl.again { unsent = unsent.dropFirst(code == 0 ? count : size) }
            }
            var sockets = [
                pollfd(fd: local, events: Int16(unsent.isEmpty ? POLLIN : 0), revents: 0),
                pollfd(
                    fd: remote, events: Int16(unsent.isEmpty ? POLLIN : POLLIN | POLLOUT),
                    revents: 0),
            ]
            guard uninterrupted({ poll(&sockets, 2, -1) }) > 0 else { return }
            guard sockets[0].revents != 0 else { continue }
            // While bytes are unsent, the local socket isn't polled for input, so an event means
            // that it has closed.
            count = unsent.isEmpty ? uninterrupted { recv(local, outgoing, size, 0) } : 0
            guard count > 0 else { return }
            unsent = 0..<count
        }
    }

    /// Blocks while the reader is behind, which slows the server down.
    private static func write(_ bytes: UnsafeRawPointer, _ count: Int, to socket: Int32) -> Bool {
        var done = 0
        while done < count {
            let sent = uninterrupted {
                send(socket, bytes + done, count - done, Int32(MSG_NOSIGNAL))
            }
            guard sent > 0 else { return false }
            done += sent
        }
        return true
    }
}
