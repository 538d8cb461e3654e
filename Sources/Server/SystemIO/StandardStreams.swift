import Glibc
import Primitives

// All of a program's output goes through these functions. They filter out terminal control
// sequences, which external input may contain.

/// Writes whole lines to standard error in one piece. Blocks for a slow reader.
package func writeToStandardError(_ text: String) {
    let bytes = Array(text.forTerminal.utf8)
    _ = uninterrupted { bytes.withUnsafeBytes { write(STDERR_FILENO, $0.baseAddress, $0.count) } }
}

/// Whether standard input is a terminal, so that a person can answer.
package var isStandardInputTerminal: Bool { isatty(STDIN_FILENO) == 1 }

/// Whether standard output is a terminal, so that a person reads it.
package var isStandardOutputTerminal: Bool { isatty(STDOUT_FILENO) == 1 }

package var isStandardErrorTerminal: Bool { isatty(STDERR_FILENO) == 1 }

/// Writes to standard output. If the write is incomplete, the process exits with status 1, because
/// the output may be the only copy.
package func writeToStandardOutput(_ text: String) {
    writeAll(Array(text.forTerminal.utf8))
}

/// Writes JSON and a line feed to standard output.
package func writeToStandardOutput(json: [UInt8]) {
    writeAll(json.jsonForTerminal + [UInt8(ascii: "\n")])
}

/// Writes a piece of a file to standard output. It is unchanged, unless it goes to a terminal.
package func writeToStandardOutput(file piece: [UInt8]) {
    guard isatty(STDOUT_FILENO) == 1 else { return writeAll(piece) }
    let text = piece.filter { $0 != UInt8(ascii: "\r") }
    writeToStandardOutput(String(decoding: text, as: UTF8.self))
}

private func writeAll(_ bytes: [UInt8]) {
    var rest = bytes[...]
    while !rest.isEmpty {
        let count = uninterrupted {
            rest.withUnsafeBytes { write(STDOUT_FILENO, $0.baseAddress, $0.count) }
        }
        guard count >= 0 else {
            let error = SystemError(operation: "standard output", errno: errno)
            writeToStandardError("error: \(error)\n")
            exitAtOnce(1)
        }
        rest = rest.dropFirst(count)
    }
}
