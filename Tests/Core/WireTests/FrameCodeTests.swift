import Primitives
import Testing
import Wire

/// A code proves to a frame's receiver who sent it, and which frame came before.
struct FrameCodeTests {
    /// A frame of each kind, with its code.
    private func stream(key: SipHash.Key = FrameSamples.key) -> [[UInt8]] {
        var samples = FrameSamples(seed: 1)
        var codes = FrameCodes(key: key)
        return samples.frames().map {
            var bytes = $0.bytes
            codes.writeCode(into: &bytes)
            return bytes
        }
    }

    /// How many frames are accepted, and the error that stopped the reader.
    private func read(_ frames: [[UInt8]]) -> (count: Int, error: FrameError?) {
        var reader = FrameReader(key: FrameSamples.key)
        reader.feed(frames.flatMap { $0 })
        var count = 0
        do throws(FrameError) {
            while try reader.next() != nil { count += 1 }
            return (count, nil)
        } catch {
            return (count, error)
        }
    }

    @Test func framesArriveInTheOrderInWhichTheyWereSent() throws {
        var samples = FrameSamples(seed: 1)
        let expected = samples.frames()
        var codes = FrameCodes(key: FrameSamples.key)
        // Many at once, as they leave a queue.
        var bytes = expected.flatMap(\.bytes)
        codes.writeCode(into: &bytes)
        var reader = FrameReader(key: FrameSamples.key)
        reader.feed(bytes)
        #expect(try reader.drain() == expected.map(\.frame))
    }

    @Test func aFrameThatIsMissingRepeatedOrMovedIsNoticed() {
        let frames = stream()
        let changes: [(inout [[UInt8]]) -> Void] = [
            { $0.remove(at: 2) }, { $0.insert($0[1], at: 2) }, { $0.swapAt(2, 3) },
        ]
        for change in changes {
            var changed = frames
            change(&changed)
            let (count, error) = read(changed)
            #expect(count == 2 && error == .wrongCode)
        }
    }

    @Test func aFrameOfAnotherConnectionIsRejected() {
        let other = SipHash.Key([UInt8](1..<17))
        let (count, error) = read(stream(key: other))
        #expect(count == 0 && error == .wrongCode)
    }

    @Test func everyChangedBitIsNoticed() {
        let frame = stream()[0]
        for bit in 0..<frame.count * 8 {
            var changed = frame
            changed[bit / 8] ^= 1 << UInt8(bit % 8)
            // The reader may also wait for a longer body.
            #expect(read([changed]).count == 0, "bit \(bit)")
        }
    }
}
