/// The words, quoted for pasting into a POSIX shell.
///
/// This looks at code points, because a shell does. To Swift, an apostrophe with a combining accent
/// is one character, which isn't an apostrophe.
package func shellLine(_ words: [String]) -> String {
    words.map { word in
        let scalars = word.unicodeScalars
        let isPlain = scalars.allSatisfy {
            $0.properties.isAlphabetic || "0123456789_-./:".unicodeScalars.contains($0)
        }
        if isPlain, !word.isEmpty { return word }
        return "'" + scalars.map { $0 == "'" ? #"'\''"# : String($0) }.joined() + "'"
    }.joined(separator: " ")
}

/// The same for a command's arguments. If a positional argument looks like an option, such as a
/// user named `--url=…`, they all go behind `--`.
package func shellLine(positionals: [String], options: [String] = []) -> String {
    let hasDash = positionals.contains { $0.utf8.first == UInt8(ascii: "-") }
    return shellLine(hasDash ? options + ["--"] + positionals : positionals + options)
}
