import CLinux
import Glibc
import Primitives
import Synchronization

/// The certificate authorities that libcurl has loaded for one connection, kept for later ones.
/// OpenSSL takes far longer to parse the usual file of them than to make a handshake. libcurl's own
/// cache doesn't help, because it serves only one handle.
final class CertificateStore: @unchecked Sendable {
    /// OpenSSL's functions for an `X509_STORE`, which has a lock and a reference count.
    struct Functions: Sendable {
        let get: @convention(c) (_ context: OpaquePointer) -> OpaquePointer?
        let set: @convention(c) (_ context: OpaquePointer, OpaquePointer) -> Void
        let retain: @convention(c) (OpaquePointer) -> Int32
        let release: @convention(c) (OpaquePointer) -> Void

        init?(in library: UnsafeMutableRawPointer) {
            func function<Function>(_ name: String) -> Function {
                unsafeBitCast(dlsym(library, name), to: Function.self)
            }
            // Check for the newest of the four functions, which came with OpenSSL 1.1.1.
            guard dlsym(library, "SSL_CTX_set1_cert_store") != nil else { return nil }
            get = function("SSL_CTX_get_cert_store")
            set = function("SSL_CTX_set1_cert_store")
            retain = function("X509_STORE_up_ref")
            release = function("X509_STORE_free")
        }
    }

    private typealias Callback =
        @convention(c) (Curl.Handle?, OpaquePointer, UnsafeMutableRawPointer) -> Int32

    /// An authority that is removed from the system is trusted for at most this long.
    private static let lifetime = Milliseconds.seconds(300)
    private static let kept = Mutex<CertificateStore?>(nil)

    private let functions: Functions
    private let expiry = SystemClock.monotonicNow() + CertificateStore.lifetime
    /// Written only during the first connection, before other threads get this object.
    private var store: OpaquePointer?

    /// The authorities that last verified a server, unless they have expired.
    static var current: CertificateStore? {
        kept.withLock { $0 }.flatMap { SystemClock.monotonicNow() < $0.expiry ? $0 : nil }
    }

    /// An empty object, which takes the authorities of the first connection that it is attached to.
    init?(_ curl: Curl) {
        guard let functions = curl.stores else { return nil }
        self.functions = functions
    }

    deinit { if let store { functions.release(store) } }

    /// Makes this object `current`.
    func makeCurrent() { if store != nil { Self.kept.withLock { $0 = self } } }

    /// Makes a connection use these authorities, or store those that it loads. This object must
    /// live until the handle has connected.
    func attach(to handle: Curl.Handle, of curl: Curl) {
        if store != nil {
            // 0 is a null path, so libcurl loads no authorities of its own.
            curl.set(.certificateFile, of: handle, to: 0)
            curl.set(.certificateFolder, of: handle, to: 0)
        }
        // libcurl calls this after it has loaded its authorities (CURLOPT_SSL_CTX_FUNCTION(3)).
        let callback: Callback = { _, context, data in
            Unmanaged<CertificateStore>.fromOpaque(data).takeUnretainedValue().prepare(context)
            return 0
        }
        curl.set(.contextCallback, of: handle, to: unsafeBitCast(callback, to: Int.self))
        let data = Unmanaged.passUnretained(self).toOpaque()
        curl.set(.contextCallbackData, of: handle, to: Int(bitPattern: data))
    }

    private func prepare(_ context: OpaquePointer) {
        if let store { return functions.set(context, store) }
        if let loaded = functions.get(context), functions.retain(loaded) == 1 { store = loaded }
    }
}
