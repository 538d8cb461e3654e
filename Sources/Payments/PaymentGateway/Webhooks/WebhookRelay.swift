import HTTPProtocol
import PaymentProviders
import Primitives
import SystemIO

/// `holdfast-payments relay` posts over TLS for `holdfast webhooks`. It reads each request as a
/// line of JSON, answers in the same way, and ends with its input.
package enum WebhookRelay {
    /// Longer than the parent's timeout, so it only matters if the parent was killed.
    private static let timeout = Milliseconds.seconds(30)

    /// - Returns: the process's exit code.
    package static func run() -> Int32 {
        // Ctrl-C and systemd also signal this process, but its parent decides when to stop.
        StopSignal.block()
        guard let loop = try? EventLoop(wakeup: Wakeup()) else { return ExitCode.failure }
        let link = SecureLink(base: "", callsMax: 1, timeout: timeout, wakeup: loop.wakeup)
        while let line = readLine() {
            guard let request = try? JSONValue(parsing: Array(line.utf8)),
                let url = request["url"]?.text, let body = request["body"]?.text,
                case .object(let fields)? = request["headers"]
            else { return ExitCode.usage }
            var headers = WebHeaders()
            for field in fields { headers[field.key] = field.value.text }
            link.send(WebRequest("POST", url, headers: headers, body: Array(body.utf8)), as: 0)
            var answer: ProviderAnswer?
            let end = SystemClock.monotonicNow() + timeout
            while answer == nil {
                guard SystemClock.monotonicNow() < end else { return ExitCode.failure }
                loop.turn(waitingAtMost: .seconds(1))
                answer = link.takeAnswers().first
            }
            var reply: [UInt8] = []
            reply.appendJSONObject { reply in
                reply.field("status", answer?.response?.status)
                reply.field("retry_after", answer?.response?.headers["retry-after"])
                reply.field("failure", answer?.failure)
            }
            writeToStandardOutput(json: reply)
        }
        return ExitCode.success
    }
}
