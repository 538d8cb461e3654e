import Primitives
import Raft
import Testing
import Wire

struct FrameTests {
    @Test(arguments: 0..<20)
    func everyFrameRoundTripsWhereverTheStreamIsCut(seed: UInt64) throws {
        var samples = FrameSamples(seed: seed)
        let frames = samples.frames()
        let stream = frames.flatMap(\.bytes).authenticated
        var random = PRNG(seed: seed)
        var reader = FrameReader(key: FrameSamples.key)
        var decoded: [PeerFrame] = []
        var position = 0
        while position < stream.count {
            let end = min(stream.count, position + random.next(in: 1...70))
            reader.feed(Array(stream[position..<end]))
            decoded += try reader.drain()
            position = end
        }
        #expect(decoded == frames.map(\.frame))
    }

    @Test func everyFrameIsAClockSample() throws {
        var samples = FrameSamples(seed: 1)
        for sample in samples.frames() {
            var reader = FrameReader(key: FrameSamples.key)
            reader.feed(sample.bytes.authenticated)
            #expect(try reader.next()?.sentAt == FrameSamples.sentAt)
        }
    }

    @Test func everyTruncationOfAFrameIsIncomplete() throws {
        var samples = FrameSamples(seed: 2)
        for sample in samples.frames() {
            for length in 0..<sample.bytes.count {
                var reader = FrameReader(key: FrameSamples.key)
                reader.feed(Array(sample.bytes.authenticated[..<length]))
                #expect(try reader.next() == nil)
            }
        }
    }

    /// A flip in the length may also leave the frame waiting for bytes that never come.
    @Test func everyFlippedBitIsAnErrorOrIncomplete() {
        var samples = FrameSamples(seed: 3)
        for sample in samples.frames() {
            for bit in 0..<sample.bytes.count * 8 {
                var bytes = sample.bytes.authenticated
                bytes[bit / 8] ^= 1 << UInt8(bit % 8)
                var reader = FrameReader(key: FrameSamples.key)
                reader.feed(bytes)
                let frames = try? reader.drain()
                #expect(frames == nil || frames == [], "bit \(bit) of \(sample.frame)")
            }
        }
    }

    @Test(arguments: 0..<200)
    func noBytesWithACorrectCodeMakeTheDecoderTrap(seed: UInt64) {
        var random = PRNG(seed: seed)
        var samples = FrameSamples(seed: seed)
        let frames = samples.frames()
        var bytes = frames[random.next(in: 0...frames.count - 1)].bytes
        let header = FrameHeader.bytes
        for _ in 0..<random.next(in: 1...4) where bytes.count > header {
            let victim = random.next(in: header...bytes.count - 1)
            bytes[victim] = random.next(in: 0...1) == 0 ? 0xFF : UInt8(random.next(in: 0...255))
        }
        bytes = bytes.authenticated
        var reader = FrameReader(key: FrameSamples.key)
        reader.feed(bytes)
        let outcome = Result { () throws(FrameError) in try reader.drain() }
        switch outcome {
        case .success(let frames): #expect(frames.count <= 1)
        case .failure(.malformed), .failure(.invalidField), .failure(.forward): break
        case .failure(let error): Issue.record("unexpected \(error)")
        }
    }

    @Test func headersOfOtherProtocolsVersionsAndKindsAreNamedErrors() {
        expectHeaderError(.badMagic(0x6649)) { $0[0] = 0x49 }
        expectHeaderError(.unsupportedVersion(4)) { $0[2] = 4 }
        expectHeaderError(.unsupportedVersion(9)) { $0[2] = 9 }
        expectHeaderError(.unknownKind(9)) { $0[3] = 9 }
        expectHeaderError(.bodyTooLong(bytes: 262_145)) {
            $0.replaceSubrange(4..<8, with: [1, 0, 4, 0])
        }
        expectHeaderError(.clockOutOfRange) { $0[15] = 0x80 }
    }

    @Test func anErrorIsThrownAgainByEveryLaterCall() {
        var samples = FrameSamples(seed: 5)
        let frames = samples.frames()
        var reader = FrameReader(key: FrameSamples.key)
        var bad = frames[0].bytes
        bad[0] ^= 1
        reader.feed(bad)
        #expect(throws: FrameError.self) { try reader.next() }
        reader.feed(frames[1].bytes)
        #expect(throws: FrameError.badMagic(0x6649)) { try reader.next() }
    }

    @Test func theLargestAppendFitsAFrame() throws {
        let count = Message.entriesMax
        let share = Entry.dataBytesMax / count
        let entries = (1...count).map {
            Entry(
                index: LogIndex(UInt64($0)), term: Term(3), kind: .commands,
                data: [UInt8](repeating: 7, count: share))
        }
        let message = Message.appendRequest(
            AppendRequest(term: Term(3), previous: .zero, entries: entries, commit: .zero))
        var bytes: [UInt8] = []
        FrameEncoder.encode(
            message, sentAt: FrameSamples.sentAt, into: &bytes)
        var reader = FrameReader(key: FrameSamples.key)
        bytes.authenticated.withUnsafeBytes { reader.feed($0) }
        #expect(try reader.drain() == [.raft(message)])
    }

    @Test func termsAndIndexesNearOverflowAreRejected() {
        for offset in [1, 9, 17, 25] {
            var bytes: [UInt8] = []
            FrameEncoder.encode(
                .appendRequest(
                    AppendRequest(term: Term(1), previous: .zero, entries: [], commit: .zero)),
                sentAt: FrameSamples.sentAt, into: &bytes)
            bytes[FrameHeader.bytes + offset + 7] = 0xFF
            bytes = bytes.authenticated
            var reader = FrameReader(key: FrameSamples.key)
            reader.feed(bytes)
            #expect(throws: FrameError.invalidField(.raft)) { try reader.next() }
        }
    }

    @Test func aGrownBufferIsReusedForTheNextFrames() {
        var samples = FrameSamples(seed: 7)
        let messages = (0..<FrameSamples.messageKinds).map { samples.message($0) }
        var buffer: [UInt8] = []
        var addresses: Set<UInt> = []
        for round in 0..<20 {
            buffer.removeAll(keepingCapacity: true)
            for message in messages {
                FrameEncoder.encode(message, sentAt: FrameSamples.sentAt, into: &buffer)
            }
            let address = buffer.withUnsafeBytes { UInt(bitPattern: $0.baseAddress) }
            if round > 0 { addresses.insert(address) }
        }
        #expect(addresses.count == 1)
    }

    private func expectHeaderError(_ error: FrameError, _ change: (inout [UInt8]) -> Void) {
        var samples = FrameSamples(seed: 6)
        var bytes = samples.frames()[0].bytes
        change(&bytes)
        var reader = FrameReader(key: FrameSamples.key)
        reader.feed(bytes)
        #expect(throws: error) { try reader.next() }
    }
}
