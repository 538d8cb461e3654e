import Primitives

// Formats the plain-text output of commands.

/// A table for people, with columns as wide as their longest cell.
package func textTable(_ head: [String], _ rows: [[String]]) -> String {
    let all = ([head] + rows).map { $0.map(\.lineForTerminal) }
    let widths = head.indices.map { column in all.map { $0[column].count }.max() ?? 0 }
    return all.map { row in
        var line = ""
        for (text, width) in zip(row, widths) {
            line += text + String(repeating: " ", count: width - text.count + 2)
        }
        while line.last == " " { line.removeLast() }
        return line + "\n"
    }.joined()
}

/// Facts about one thing, one per line, for people.
package func factList(_ facts: [(name: String, value: String)]) -> String {
    let width = facts.map(\.name.count).max() ?? 0
    return facts.map { name, value in
        name + String(repeating: " ", count: width - name.count + 2) + value.lineForTerminal + "\n"
    }.joined()
}
