import HTTPProtocol
import Primitives
import Testing

/// A program that misuses the API traps before it sends or reads anything wrong.
struct MisuseTests {
    @Test func aBodyWithABodilessStatusTraps() async {
        await #expect(processExitsWith: .failure) {
            var output: [UInt8] = []
            ResponseWriter.forUnreadRequest.append(
                HTTPResponse(.noContent, body: [1]), date: HTTPDate(.zero), to: &output)
        }
    }

    @Test func aStreamWithABodilessStatusTraps() async {
        await #expect(processExitsWith: .failure) {
            var output: [UInt8] = []
            _ = ResponseWriter.forUnreadRequest.appendStreamHead(
                .notModified, headers: HeaderBlock(), date: HTTPDate(.zero), to: &output)
        }
    }

    @Test func aLiteralThatWouldSplitAHeaderTraps() async {
        await #expect(processExitsWith: .failure) {
            let value: HTTPHeaderValue = "a\r\nb"
            _ = value
        }
    }

    @Test func aRequestWithoutAMethodTraps() async {
        await #expect(processExitsWith: .failure) {
            // Safe to skip: the test fails unless the process traps.
            guard let target = RequestTarget("/"), let host = HTTPHost("a") else { return }
            _ = HTTPRequest(.unknown, target, host: host)
        }
    }

    @Test func impossibleLimitsTrap() async {
        await #expect(processExitsWith: .failure) { _ = HTTPLimits(headBytesMax: 0) }
        await #expect(processExitsWith: .failure) { _ = HTTPLimits(headBytesMax: 65_536) }
    }

    @Test func misusingAJSONReaderTraps() async {
        await #expect(processExitsWith: .failure) {
            var reader = JSONReader(Array("[1]".utf8))
            try reader.beginArray()
            _ = try reader.nextKey()
        }
        await #expect(processExitsWith: .failure) {
            var reader = JSONReader(Array("{}".utf8))
            try reader.beginObject()
            _ = try reader.nextElement()
        }
        await #expect(processExitsWith: .failure) {
            var reader = JSONReader(Array("[1]".utf8))
            try reader.beginArray()
            try reader.finish()
        }
    }
}
