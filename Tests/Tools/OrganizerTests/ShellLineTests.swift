import CommandSupport
import Primitives
import Testing

/// Users' text in the commands that Holdfast prints.
struct ShellLineTests {
    /// Splits a line as a POSIX shell does. Nil if the shell would act on a part of it.
    private func words(of line: String) -> [[UInt8]]? {
        var words: [[UInt8]] = [[]]
        var (isQuoted, isEscaped) = (false, false)
        for byte in line.utf8 {
            if byte == UInt8(ascii: "'"), !isEscaped {
                isQuoted.toggle()
            } else if isQuoted || isEscaped {
                words[words.count - 1].append(byte)
                isEscaped = false
            } else if byte == UInt8(ascii: "\\") {
                isEscaped = true
            } else if byte == UInt8(ascii: " ") {
                words.append([])
            } else if "$`\"();&|<>*?#~!\n".utf8.contains(byte) {
                return nil
            } else {
                words[words.count - 1].append(byte)
            }
        }
        return isQuoted ? nil : words
    }

    @Test func aShellReadsAnyTextBackAsItWas() {
        var random = PRNG(seed: 9)
        let pieces = [
            "'", "\u{301}", "\u{600}", "\u{200D}", "$(touch x)", "`", "\\", " ", "é", ";",
        ]
        for _ in 0..<2_000 {
            let texts = (0..<2).map { _ in
                (0..<random.next(in: 0...5)).map { _ in pieces[random.next(in: 0...9)] }.joined()
            }
            #expect(words(of: shellLine(texts)) == texts.map { Array($0.utf8) }, "\(texts)")
        }
    }

    @Test func aNameThatLooksLikeAnOptionStaysAnArgument() {
        #expect(shellLine(positionals: ["ann"], options: ["--yes"]) == "ann --yes")
        #expect(shellLine(positionals: ["--url=x"], options: ["--yes"]) == "--yes -- '--url=x'")
    }
}
