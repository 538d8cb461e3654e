import Foundation

/// The system's libcurl, which resolves names, follows `https_proxy` and provides TLS. Foundation
/// needs the same library. The commands' `Tunnel` can't be shared, because it needs glibc.
struct Libcurl: Sendable {
    /// The numbers are part of libcurl's ABI (`curl/curl.h`).
    private enum Option: Int32 {
        case url = 10_002
        case certificateFile = 10_065
        case proxyTunnel = 61
        case httpVersion = 84
        case noSignal = 99
        case connectOnly = 141
        case connectTimeoutSeconds = 78
    }

    /// The proxy doesn't allow `CONNECT`, which Squid by default allows only to port 443.
    struct RefusedTunnel: Error {}

    typealias Handle = OpaquePointer
    typealias Transfer =
        @convention(c) (Handle, UnsafeRawPointer?, Int, UnsafeMutablePointer<Int>) -> Int32
    /// Swift can't call a variadic function. But Linux passes a variadic integer or pointer like
    /// any other, on x86-64 and on ARM.
    private typealias Variadic = @convention(c) (Handle, Int32, UnsafeRawPointer?) -> Int32

    static let again: Int32 = 81
    private static let unverifiedPeer: Int32 = 60
    private static let unreadableAuthorities: Int32 = 77
    private static let activeSocket: Int32 = 0x50_002C
    private static let tunnelStatus: Int32 = 0x20_0016
    private static let http11 = 2
    private static let globalDefault = 3
    private static let openSSLNoCleanup: UInt64 = 0x8_0000
    private static let connectSecondsMax = 10

    let send: Transfer
    let receive: Transfer
    let close: @convention(c) (Handle) -> Void
    private let open: @convention(c) () -> Handle?
    private let perform: @convention(c) (Handle) -> Int32
    private let setOption: Variadic
    private let getInfo: Variadic

    /// Nil in a fully static program, which can't load a library.
    init?() {
        guard let library = dlopen("libcurl.so.4", RTLD_NOW) else { return nil }
        func function<Function>(_ name: String) -> Function {
            unsafeBitCast(dlsym(library, name), to: Function.self)
        }
        // By default OpenSSL frees its state at exit, while our threads may still be using it.
        let startOpenSSL: (@convention(c) (UInt64, UnsafeRawPointer?) -> Int32)? =
            function("OPENSSL_init_crypto")
        _ = startOpenSSL?(Self.openSSLNoCleanup, nil)
        let start: @convention(c) (Int) -> Int32 = function("curl_global_init")
        guard start(Self.globalDefault) == 0 else { return nil }
        send = function("curl_easy_send")
        receive = function("curl_easy_recv")
        close = function("curl_easy_cleanup")
        open = function("curl_easy_init")
        perform = function("curl_easy_perform")
        setOption = function("curl_easy_setopt")
        getInfo = function("curl_easy_getinfo")
    }

    /// Blocks until there is a connection to the origin, such as `https://tickets.example.org`.
    func connect(to origin: String) throws -> (handle: Handle, socket: Int32) {
        // OpenSSL is slow to parse the file of all authorities. Debian's libcurl also has a folder
        // of them, from which it reads only the one that it needs. So the system's file comes last.
        let ownFile = ProcessInfo.processInfo.environment["SSL_CERT_FILE"]
        for usesSystemFile in [false, true] {
            guard let handle = open() else { break }
            func set(_ option: Option, toText text: UnsafePointer<CChar>?) {
                _ = setOption(handle, option.rawValue, text)
            }
            func set(_ option: Option, to number: Int) {
                _ = setOption(handle, option.rawValue, UnsafeRawPointer(bitPattern: number))
            }
            set(.url, toText: origin)
            set(.httpVersion, to: Self.http11)
            set(.connectTimeoutSeconds, to: Self.connectSecondsMax)
            for flag in [Option.connectOnly, .proxyTunnel, .noSignal] { set(flag, to: 1) }
            if !usesSystemFile { set(.certificateFile, toText: ownFile) }
            let code = perform(handle)
            var socket: Int32 = -1
            withUnsafeMutablePointer(to: &socket) { _ = getInfo(handle, Self.activeSocket, $0) }
            if code == 0, socket >= 0 { return (handle, socket) }
            var status = 0
            withUnsafeMutablePointer(to: &status) { _ = getInfo(handle, Self.tunnelStatus, $0) }
            close(handle)
            if 400..<500 ~= status { throw RefusedTunnel() }
            guard [Self.unverifiedPeer, Self.unreadableAuthorities].contains(code) else { break }
        }
        throw NoResponse()
    }
}
