import HTTPProtocol
import Primitives
import Testing

/// Seeded random input. A trap would end the process. Also, the events must not depend on how the
/// bytes are split, and no limit may be exceeded.
struct FuzzTests {
    static let limits = HTTPLimits(
        headBytesMax: 256, targetBytesMax: 64, fieldCountMax: 8, bodyBytesMax: 64)

    /// Pieces of the grammars, because random bytes alone rarely get past the first line.
    static let fragments: [[UInt8]] = [
        "GET ", "POST ", "OPTIONS ", "/", "/a?b", "*", "http://h/", " HTTP/1.1\r\n",
        " HTTP/1.0\r\n",
        "Host: a\r\n", "Content-Length: ", "Transfer-Encoding: chunked\r\n",
        "Connection: close\r\n",
        "Expect: 100-continue\r\n", "X: y\r\n", "\r\n", "\r\n\r\n", "\r", "\n", " ", "\t", ":", "0",
        "5",
        "a\r\n", "5\r\nhello\r\n", "0\r\n\r\n", ";ext", "hello", "\0", ",", "é", "%",
        "HTTP/1.1 200 OK\r\n",
        "GET / HTTP/1.1\r\nHost: a\r\n\r\n",
        "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhello",
        "PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\n",
    ].map(utf8)

    func noise(_ random: inout PRNG) -> [UInt8] {
        var bytes: [UInt8] = []
        for _ in 0..<random.next(below: 24) {
            if random.next(below: 8) == 0 {
                bytes.append(UInt8(random.next(below: 256)))
            } else {
                bytes += Self.fragments[Int(random.next(below: UInt64(Self.fragments.count)))]
            }
        }
        // A valid stream with one byte changed reaches the deepest states.
        if !bytes.isEmpty, random.next(below: 2) == 0 {
            bytes[Int(random.next(below: UInt64(bytes.count)))] = UInt8(random.next(below: 256))
        }
        return bytes
    }

    @Test(arguments: 0..<8) func requestNoiseReadsTheSameHoweverItIsSplit(seed: Int) {
        var random = PRNG(seed: UInt64(seed))
        for round in 0..<400 {
            let bytes = noise(&random)
            let whole = events(ofRequests: [bytes], limits: Self.limits)
            let pieces = randomPieces(bytes, &random)
            let cut = events(ofRequests: pieces, limits: Self.limits)
            #expect(cut == whole, "seed \(seed), round \(round): \(bytes)")
            for case .head(let head) in whole {
                #expect(head.fields.all.count <= Self.limits.fieldCountMax)
                #expect(head.path.count <= Self.limits.targetBytesMax)
            }
            for case .body(let body) in whole {
                #expect(body.count <= Self.limits.bodyBytesMax)
            }
        }
    }

    @Test(arguments: 0..<4) func responseNoiseNeverTraps(seed: Int) {
        var random = PRNG(seed: UInt64(seed) + 100)
        for _ in 0..<400 {
            var parser = ResponseParser(limits: Self.limits)
            var parts = 0
            for piece in randomPieces(utf8("HTTP/1.1 200 OK\r\n") + noise(&random), &random) {
                parser.feed(piece)
                reading: while true {
                    switch parser.next(answering: .get) {
                    case .bodyPart(let part):
                        #expect(!part.isEmpty)
                        parts += part.count
                    case .head, .end: parts = 0
                    case .needsMoreBytes, .refused: break reading
                    }
                }
                #expect(parts <= Self.limits.bodyBytesMax)
            }
        }
    }

    /// Damaged JSON that still parses must survive a round trip.
    @Test(arguments: 0..<8) func jsonNoiseNeverTraps(seed: Int) {
        var random = PRNG(seed: UInt64(seed) + 200)
        var accepted = 0
        for _ in 0..<400 {
            var bytes: [UInt8] = []
            randomTree(&random, depth: 0).appendJSON(to: &bytes)
            for _ in 0..<random.next(below: 3) where !bytes.isEmpty {
                let index = Int(random.next(below: UInt64(bytes.count)))
                switch random.next(below: 3) {
                case 0: bytes[index] = UInt8(random.next(below: 256))
                case 1: bytes.remove(at: index)
                default: bytes.insert(bytes[index], at: index)
                }
            }
            for dialect in [JSONDialect.strict, .configuration] {
                // Safe to skip: `accepted` is checked below.
                guard let tree = try? JSONValue(parsing: bytes, dialect: dialect) else { continue }
                accepted += 1
                var again: [UInt8] = []
                tree.appendJSON(to: &again)
                #expect((try? JSONValue(parsing: again)) == tree, "seed \(seed): \(bytes)")
            }
            var reader = JSONReader(bytes)
            let skips = (try? reader.skipValue()) != nil && (try? reader.finish()) != nil
            let parses = (try? JSONValue(parsing: bytes)) != nil
            // Skipping refuses everything that the tree refuses, except a duplicate key.
            #expect(skips || !parses, "seed \(seed): \(bytes)")
        }
        #expect(accepted > 100)
    }

    @Test func urlNoiseNeverTraps() {
        var random = PRNG(seed: 300)
        let alphabet = utf8("%%%/=&+?#aF02ée;.")
        for _ in 0..<2_000 {
            let bytes = (0..<random.next(below: 24)).map { _ in
                alphabet[Int(random.next(below: UInt64(alphabet.count)))]
            }
            let path = PathSegments(bytes[...])
            for index in 0..<path.count {
                // Safe to skip: noise may be refused, and a trap fails the test.
                if let text = try? path.text(index) {
                    #expect(
                        (try? PathSegments(utf8("/" + percentEncoded(text))[...]).text(0)) == text)
                }
            }
            // Safe to skip: the same holds for a query.
            if let query = try? QueryParameters(bytes[...]) {
                #expect(query.parameters.count <= bytes.count)
            }
        }
    }
}
