import NodeCore
import Primitives
import Testing

@testable import NodeRuntime

@Suite struct KeySecretsTests {
    private let secrets = KeySecrets()

    private func secret(ofCall call: UInt64, atSecond second: Int64) -> Digest256 {
        let source = secrets.source(for: CallID(high: 0, low: call), at: .zero + .seconds(second))
        return [UInt8]().withUnsafeBytes { source.code(of: $0) }
    }

    @Test func attemptsOfOneCallDrawTheSameSecret() {
        let first = secret(ofCall: 1, atSecond: 0)
        #expect(secret(ofCall: 2, atSecond: 1) != first)
        #expect(secret(ofCall: 1, atSecond: 60) == first)
    }

    @Test func anIDThatIsReusedLaterDoesNotBringARevokedKeyBack() {
        #expect(secret(ofCall: 1, atSecond: 0) != secret(ofCall: 1, atSecond: 76))
    }
}
