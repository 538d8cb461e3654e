import Primitives

/// Writes requests as Chrome sends them from the buyer's page, for customers of a shop that signs
/// tokens.
///
/// A buyer's token is a JSON Web Token that says who they are. Every hold comes from a new buyer,
/// who sends their token again only to pay. So a node has to verify a token for every hold, however
/// many verified tokens it caches.
struct Browsers {
    /// The things that the page reads.
    enum Resource {
        case list
        case event
        case cachedEvent
        /// With the `ETag` of the map that the browser has, or an empty string.
        case map(unless: String)
        /// The leader's map, which no cache may answer.
        case newestMap
        case stream(after: String)
    }

    /// Stands for the buyer's card. The default is of the kind that Stripe's payment form returns.
    /// The older kind, which begins with `tok_`, would cost one more call to Stripe.
    var paymentToken = "ctoken_visa"
    /// Whether writes have the buyer's IP address in `X-Forwarded-For`, as reads always do.
    var namesAddresses = false
    private let signer: HMACSHA256
    private let seed: UInt64
    private let issuedAtSeconds: Int64
    /// The first part of every token, with its dot.
    private var tokenHeader: [UInt8] = []

    /// The `kid` that the secret must have in the nodes' `buyer_tokens`.
    static var keyID: String { "bench" }
    /// Longer than the longest run.
    private static var tokenLifeSeconds: Int64 { 7 * 86_400 }

    /// - Parameter run: makes this run's ids unique.
    init(secret: [UInt8], run: String, now: WallTime) {
        signer = HMACSHA256(key: secret)
        seed = run.utf8.reduce(0) { mix64($0 &+ UInt64($1)) }
        issuedAtSeconds = now.rawValue / 1_000
        tokenHeader.appendBase64URL(
            Array(#"{"alg":"HS256","kid":"\#(Self.keyID)","typ":"JWT"}"#.utf8))
        tokenHeader.append(".")
    }

    /// The header fields of every `fetch`, apart from `Host` and `Accept`.
    private static var commonFields: StaticString {
        """
        Connection: keep-alive\r
        Cache-Control: max-age=0\r
        sec-ch-ua-platform: "Windows"\r
        User-Agent: Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 \
        (KHTML, like Gecko) Chrome/141.0.0.0 Safari/537.36\r
        sec-ch-ua: "Google Chrome";v="141", "Not?A_Brand";v="8", "Chromium";v="141"\r
        sec-ch-ua-mobile: ?0\r
        Sec-Fetch-Site: same-origin\r
        Sec-Fetch-Mode: cors\r
        Sec-Fetch-Dest: empty\r
        Referer: https://tickets.example.com/\r
        Accept-Encoding: gzip, deflate, br, zstd\r
        Accept-Language: en-GB,en-US;q=0.9,en;q=0.8\r

        """
    }

    static func appendRead(
        _ resource: Resource, of eventID: String, by person: Int, to bytes: inout [UInt8]
    ) {
        func start(_ suffix: StaticString, accepting type: StaticString = "*/*") {
            bytes.append(suffix)
            bytes.append(" HTTP/1.1\r\nHost: tickets.example.com\r\nAccept: ")
            bytes.append(type)
            bytes.append("\r\n")
        }
        func startAtEvent(_ suffix: StaticString, accepting type: StaticString = "*/*") {
            bytes.append("GET /events/")
            bytes.append(contentsOf: eventID.utf8)
            start(suffix, accepting: type)
        }
        func field(_ name: StaticString, _ value: String) {
            guard !value.isEmpty else { return }
            bytes.append(name)
            bytes.append(contentsOf: value.utf8)
            bytes.append("\r\n")
        }
        let map: StaticString = "application/octet-stream"
        switch resource {
        case .list: start("GET /events?limit=20")
        case .event: startAtEvent("")
        case .cachedEvent: startAtEvent("?cached=true")
        case .map(let tag):
            startAtEvent("/seatmap?include=availability", accepting: map)
            field("If-None-Match: ", tag)
        case .newestMap:
            startAtEvent("/seatmap?include=availability&consistency=linearizable", accepting: map)
        case .stream(let lastEventID):
            startAtEvent("/stream")
            field("Last-Event-ID: ", lastEventID)
        }
        appendAddress(of: person, to: &bytes)
        bytes.append(commonFields)
        bytes.append("\r\n")
    }

    /// Appends an IP address for the person. Without one each, all people would share the rate
    /// limits of one caller.
    private static func appendAddress(of person: Int, to bytes: inout [UInt8]) {
        bytes.append("X-Forwarded-For: 10")
        for shift in stride(from: 16, through: 0, by: -8) {
            bytes.append(".")
            bytes.appendDecimal(person >> shift & 255)
        }
        bytes.append("\r\n")
    }

    func appendPost(
        _ path: String, buyer: Int, body: [UInt8], callID: String? = nil, to bytes: inout [UInt8]
    ) {
        bytes.append("POST ")
        bytes.append(contentsOf: path.utf8)
        bytes.append(" HTTP/1.1\r\nHost: tickets.example.com\r\nContent-Length: ")
        bytes.appendDecimal(body.count)
        bytes.append("\r\nAuthorization: Bearer ")
        appendToken(of: buyer, to: &bytes)
        bytes.append("\r\nContent-Type: application/json\r\nPrefer: handling=strict\r\n")
        bytes.append("Accept: */*\r\nOrigin: https://tickets.example.com\r\n")
        if let callID { bytes.append(contentsOf: "Holdfast-Call: \(callID)\r\n".utf8) }
        if namesAddresses { Self.appendAddress(of: buyer, to: &bytes) }
        bytes.append(Self.commonFields)
        bytes.append("\r\n")
        bytes.append(contentsOf: body)
    }

    /// Appends a payment by card. Each one is a new call, also if it repeats a pending payment.
    func appendCommit(of holdID: String, buyer: Int, to bytes: inout [UInt8]) {
        let body = #"{"payment_token":"\#(paymentToken)","idempotency_key":"pay-\#(holdID)-0"}"#
        // A random call id of 32 hexadecimal digits. The lower bound prevents leading zeros.
        let halves = (0..<2).map { _ in String(UInt64.random(in: 1 << 60 ... .max), radix: 16) }
        appendPost(
            "/reservations/\(holdID)/commit", buyer: buyer, body: Array(body.utf8),
            callID: halves.joined(), to: &bytes)
    }

    /// Appends the idempotency key of a buyer's hold.
    func appendHoldKey(of buyer: Int, to bytes: inout [UInt8]) {
        // Each buyer has two UUIDs: an even number gives the user id, and an odd one this key.
        appendUUID(2 * buyer + 1, to: &bytes)
    }

    /// Appends a JSON Web Token whose subject is the buyer's user id.
    private func appendToken(of buyer: Int, to bytes: inout [UInt8]) {
        var claims: [UInt8] = []
        claims.reserveCapacity(96)
        claims.append("{\"sub\":\"")
        appendUUID(2 * buyer, to: &claims)
        claims.append("\",\"iat\":")
        claims.appendDecimal(issuedAtSeconds)
        claims.append(",\"exp\":")
        claims.appendDecimal(issuedAtSeconds + Self.tokenLifeSeconds)
        claims.append("}")
        let start = bytes.count
        bytes.append(contentsOf: tokenHeader)
        bytes.appendBase64URL(claims)
        let signature = bytes[start...].withUnsafeBytes { signer.code(of: $0) }
        bytes.append(".")
        bytes.appendBase64URL(signature.bytes)
    }

    /// Appends a UUID of version 4. It looks random, so no index profits from ascending keys.
    private func appendUUID(_ number: Int, to bytes: inout [UInt8]) {
        let digits: StaticString = "0123456789abcdef"
        let random = mix64(seed &+ UInt64(number))
        // Set the version bits to 4, and the variant bits to binary 10.
        let (high, low) = (random & ~0xF000 | 0x4000, mix64(random) >> 2 | 1 << 63)
        for index in 0..<32 {
            if index % 4 == 0, (8...20).contains(index) { bytes.append(UInt8(ascii: "-")) }
            // Each half has 16 digits of 4 bits, from the highest to the lowest.
            let digit = (index < 16 ? high : low) >> (60 - index % 16 * 4) & 15
            bytes.append(digits.utf8Start[Int(digit)])
        }
    }
}

extension [UInt8] {
    /// Appends Base 64 with the alphabet for URLs and without padding (RFC 7515 §2).
    fileprivate mutating func appendBase64URL(_ bytes: [UInt8]) {
        let digits: StaticString =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
        var (bits, count) = (0, 0)
        for byte in bytes {
            (bits, count) = ((bits & 0xFF) << 8 | Int(byte), count + 8)
            while count >= 6 {
                count -= 6
                append(digits.utf8Start[bits >> count & 63])
            }
        }
        if count > 0 { append(digits.utf8Start[bits << (6 - count) & 63]) }
    }
}
