import Fuzzing
import Primitives

/// An input that once broke something, and what it broke. `scripts/fuzz` prints the line to add.
struct Finding: Sendable {
    let target: FuzzTarget
    let input: [UInt8]

    init(_ target: FuzzTarget, _ hex: String) {
        self.target = target
        input = Hex.decode(hex.utf8) ?? []
    }

    init(_ target: FuzzTarget, text: String) {
        self.target = target
        input = Array(text.utf8)
    }

    static let all = [
        // A successful refund, encoded in the form for its other statuses: it had two encodings.
        Finding(
            .commands, "01060005000000000000002300050100000000000000000000000000d600017200"),
        // A forwarded HTTP/1.0 request, which may omit Host: the leader refused it.
        Finding(.request, text: "GET / HTTP/1.0\r\n\r\n"),
        // The maximum of headers and no length: the forward's own length header was one too many.
        Finding(
            .request,
            text: "GET / HTTP/1.1\r\nHost:\r\n" + String(repeating: "A:\r\n", count: 99) + "\r\n"),
        // A forward's method with line breaks: what came after them was read as headers.
        Finding(
            .frames,
            "0228002c040000000000000000000000011b474554202f20485454502f312e310d0a486f73743a20"
                + "610d0a583a012f00"),
        // A forwarded 204 with a body: writing it crashed the node.
        Finding(.frames, "0328001204000000000000000000000001cc00007b7d"),
        // A forwarded answer with a length of its own: its reader closed the connection.
        Finding(
            .frames,
            "0328002304000000000000000000000001c800010e636f6e74656e742d6c656e67746801317b7d"),
        // An entry beyond the largest allowed index.
        Finding(
            .frames,
            "012800320303000000000000000100000000000000ffffffffffffff7f09000000000000000100000003"
                + "000000000000000000000000"),
        // A range of seats in a row without an id was read as standing places.
        Finding(
            .commands,
            "010501000300000000000000000000632d00050001000000002e00000000000000000000000000"
                + "010900050000000000270101010101010101010101010101010101010101020002000000000000"
                + "00002e000000000000000000000000000109000500000000002701010101010101010000000000"
                + "0000000302000000000000000000000000000466616e73000000"),
        // A record says that the log was synced to the middle of another: the refusal came after a
        // change to the disk.
        Finding(
            .log,
            "002d0904ff0700000000000000000000000000000000000000000030a5a5a5a5a5a5a5a5a5a5a5"
                + "a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5"
                + "a5a5a5a5a5a5a5a5a5a5a5a5a5ffffffffffff01bca5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5"
                + "a5a5a5a5a5a5a5a5a5a5a5a5a5a50000000000000000000000000000000041000009"),
    ]
}
