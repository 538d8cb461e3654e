import Inventory
import Primitives
import Testing
import Wire

/// An error in a log line reads as the end of a sentence, not as the name of a case.
@Suite struct ErrorMessageTests {
    @Test(
        arguments: [
            (.badMagic(0x6649), "it is not a frame, because it begins with 6649"),
            (.unsupportedVersion(9), "its version 9 is not supported"),
            (.unknownKind(7), "its kind 7 is unknown"),
            (.bodyTooLong(bytes: 300_000), "its body of 300000 bytes is too long"),
            (
                .wrongCode,
                "its authentication code is wrong; it was changed in transit, or arrived out of "
                    + "order"
            ),
            (.clockOutOfRange, "its sender's clock is centuries off"),
            (.malformed(.trailingBytes(count: 2)), "2 bytes are left over"),
            (.invalidField(.gossip), "a field of its gossip has an invalid value"),
            (.forward(.outOfOrder), "a forward's chunk is out of order"),
            (.forward(.interleaved), "two long forwards are mixed"),
            (.forward(.shortChunk(bytes: 5)), "a forward's chunk of 5 bytes is too short"),
            (.forward(.tooLong), "a forward is too long"),
            (.forward(.malformed(.invalidUTF8)), "a string is not valid UTF-8"),
        ] as [(FrameError, String)])
    func frameErrorsHaveReadableDescriptions(_ error: FrameError, _ message: String) {
        #expect(error.description == message)
    }

    @Test(
        arguments: [
            (.bytes(.invalidUTF8), "a string is not valid UTF-8"),
            (.unknownVersion(4), "it has format 4 of a newer version; use that version"),
            (
                .unknownCommand(kind: 99),
                "its command of kind 99 comes from a newer version; use that version"
            ),
            (.invalidValue(kind: 3), "its command of kind 3 has an invalid value"),
        ] as [(CommandCodecError, String)])
    func entryErrorsHaveReadableDescriptions(_ error: CommandCodecError, _ message: String) {
        #expect(error.description == message)
    }

    @Test(
        arguments: [
            (.wrongCluster, "it belongs to another cluster"),
            (.unexpectedNode, "it expected another node"),
        ] as [(HandshakeRejection, String)])
    func handshakeRejectionsHaveReadableDescriptions(
        _ reason: HandshakeRejection, _ message: String
    ) {
        #expect(HandshakeError.rejected(reason).description == "rejected this node: \(message)")
    }

    @Test func errorsNameAClusterAsTheConfigurationDoes() {
        #expect(
            HandshakeError.wrongCluster(ClusterID(0xC1), GroupID(2)).description
                == "belongs to cluster 000000000000000000000000000000c1, group 2")
    }
}
