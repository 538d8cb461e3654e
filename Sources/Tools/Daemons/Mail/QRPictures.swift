import Primitives
import SystemIO

/// Makes the QR codes for the tickets in a mail, by running the program `qrencode`.
struct QRPictures {
    /// The last error that was logged, so that it isn't repeated for each message.
    private var reported: String?
    /// After `qrencode` has hung, it isn't run until this time, because it would hold up every
    /// message.
    private var retryAt = MonotonicTime.zero

    private static let timeout = Milliseconds.seconds(10)
    private static let pauseAfterTimeout = Milliseconds.seconds(300)
    /// The white margin is a part of the picture, so it can be scanned on a dark page.
    private static let options = ["-t", "PNG", "-l", "M", "-s", "16", "-m", "4", "-o", "-"]

    /// PNG files by their codes. There are none if the program is missing or fails.
    mutating func draw(_ codes: [String]) -> [String: [UInt8]] {
        guard !codes.isEmpty, SystemClock.monotonicNow() >= retryAt else { return [:] }
        do throws(MailError) {
            guard let program = ChildProcess.find("qrencode") else {
                throw MailError(reason: "qrencode is not installed")
            }
            var pictures: [String: [UInt8]] = [:]
            for code in codes { pictures[code] = try draw(code, with: program) }
            reported = nil
            return pictures
        } catch {
            if reported != error.reason {
                report("tickets are sent without QR codes: \(error.reason)", as: .warning)
            }
            reported = error.reason
            return [:]
        }
    }

    private mutating func draw(_ code: String, with program: String) throws(MailError) -> [UInt8] {
        // The code goes to standard input, because other users of the machine can read a program's
        // arguments.
        let run = try ChildProcess.forMail(
            program, Self.options, input: Array(code.utf8), keeping: .output, timeout: Self.timeout)
        guard case .exited(let status, let bytes) = run.end(within: Self.timeout + Self.timeout)
        else {
            retryAt = SystemClock.monotonicNow() + Self.pauseAfterTimeout
            throw MailError(reason: "qrencode hung or crashed")
        }
        guard status == 0, bytes.dropFirst().starts(with: "PNG".utf8),
            bytes.count < ChildProcess.keptBytesMax
        else { throw MailError(reason: "qrencode exited with \(status), without a picture") }
        return bytes
    }
}
