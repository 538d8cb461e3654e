import CLinux
import Glibc

/// The system's libcurl, which provides TLS. It is loaded on first use, so nodes never have it in
/// their memory, and you need it only for `https://` URLs.
struct Curl: Sendable {
    /// The numbers are part of libcurl's ABI (`curl/curl.h`).
    enum Option: Int32 {
        case url = 10_002
        case errorBuffer = 10_010
        case certificateFile = 10_065
        case resolve = 10_203
        case proxyTunnel = 61
        case httpVersion = 84
        case noSignal = 99
        case connectOnly = 141
        case connectTimeoutMilliseconds = 156
        case certificateFolder = 10_097
        case contextCallback = 20_108
        case contextCallbackData = 10_109
        case certificateInfo = 172
        case connectTo = 10_243
    }

    typealias Handle = OpaquePointer
    typealias Transfer =
        @convention(c) (Handle, UnsafeMutableRawPointer, Int, UnsafeMutablePointer<Int>) -> Int32

    static let unverifiedPeer: Int32 = 60
    static let again: Int32 = 81
    static let http11 = 2
    static let errorBytes = 256
    private static let activeSocket: Int32 = 0x50_002C
    private static let certificateChain: Int32 = 0x40_0022
    private static let globalDefault = 3
    private static let openSSLNoCleanup: UInt64 = 0x8_0000

    /// Nil if the system doesn't have the library.
    static let shared = dlopen("libcurl.so.4", RTLD_NOW).map(Curl.init)

    let open: @convention(c) () -> Handle?
    let perform: @convention(c) (Handle) -> Int32
    let reset: @convention(c) (Handle) -> Void
    let close: @convention(c) (Handle) -> Void
    let send: Transfer
    let receive: Transfer
    /// Nil if libcurl uses another TLS library than OpenSSL.
    let stores: CertificateStore.Functions?
    private let setOption: holdfast_variadic
    private let getInfo: holdfast_variadic
    private let parseDate: @convention(c) (UnsafePointer<CChar>, UnsafeRawPointer?) -> Int

    private init(_ library: UnsafeMutableRawPointer) {
        func function<Function>(_ name: String) -> Function {
            unsafeBitCast(dlsym(library, name), to: Function.self)
        }
        // By default OpenSSL frees its state at exit, while our threads may still be using it.
        let startOpenSSL: (@convention(c) (UInt64, UnsafeRawPointer?) -> Int32)? =
            function("OPENSSL_init_crypto")
        _ = startOpenSSL?(Self.openSSLNoCleanup, nil)
        let start: @convention(c) (Int) -> Int32 = function("curl_global_init")
        _ = start(Self.globalDefault)
        open = function("curl_easy_init")
        perform = function("curl_easy_perform")
        reset = function("curl_easy_reset")
        close = function("curl_easy_cleanup")
        send = function("curl_easy_send")
        receive = function("curl_easy_recv")
        stores = CertificateStore.Functions(in: library)
        setOption = function("curl_easy_setopt")
        getInfo = function("curl_easy_getinfo")
        parseDate = function("curl_getdate")
    }

    func set(_ option: Option, of handle: Handle, to number: Int) {
        holdfast_call_variadic(setOption, .init(handle), option.rawValue, number)
    }

    func set(_ option: Option, of handle: Handle, toText text: UnsafePointer<CChar>) {
        set(option, of: handle, to: Int(bitPattern: text))
    }

    func socket(of handle: Handle) -> Int32 {
        var socket: Int32 = -1
        withUnsafeMutablePointer(to: &socket) {
            holdfast_call_variadic(getInfo, .init(handle), Self.activeSocket, Int(bitPattern: $0))
        }
        return socket
    }

    /// When the server's certificate expires, in seconds since 1970. The connection must have been
    /// made with the option `certificateInfo`.
    func certificateEnd(of handle: Handle) -> Int? {
        // A `curl_certinfo` has a count, and a `curl_slist` of fields for each certificate.
        var chain: UnsafeRawPointer?
        withUnsafeMutablePointer(to: &chain) {
            holdfast_call_variadic(
                getInfo, .init(handle), Self.certificateChain, Int(bitPattern: $0))
        }
        guard let chain, chain.load(as: Int32.self) > 0 else { return nil }
        let secondFieldOffset = MemoryLayout<UnsafeRawPointer>.stride
        let name = "Expire date:"
        var next = chain.load(
            fromByteOffset: secondFieldOffset, as: UnsafePointer<UnsafeRawPointer?>.self)[0]
        while let field = next {
            let text = field.load(as: UnsafePointer<CChar>.self)
            if String(cString: text).hasPrefix(name) { return parseDate(text + name.count, nil) }
            next = field.load(fromByteOffset: secondFieldOffset, as: UnsafeRawPointer?.self)
        }
        return nil
    }
}
