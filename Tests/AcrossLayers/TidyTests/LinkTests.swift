import Foundation
import Testing

/// Nothing else would notice a broken link between documents.
@Test func everyLinkLeadsSomewhere() {
    var dead: [String] = []
    for page in Tree.pages {
        var isCode = false
        for (number, line) in page.lines.enumerated() {
            if line.hasPrefix("```") { isCode.toggle() }
            // Safe to skip: a code block has no links.
            guard !isCode else { continue }
            for link in line.matches(of: /\]\(([^)\s]+)\)/).map(\.1) where !link.contains("://") {
                if !exists(link, from: page) { dead.append("\(page.path):\(number + 1): \(link)") }
            }
        }
    }
    #expect(dead == [])
}

private func exists(_ link: Substring, from page: SourceFile) -> Bool {
    let parts = link.split(separator: "#", maxSplits: 1, omittingEmptySubsequences: false)
    let folder = Tree.root.appending(path: page.path).deletingLastPathComponent()
    let target = parts[0].isEmpty ? page.path : path(folder.appending(path: String(parts[0])))
    guard FileManager.default.fileExists(atPath: Tree.root.appending(path: target).path) else {
        return false
    }
    guard parts.count > 1 else { return true }
    return anchors(of: target).contains(String(parts[1]))
}

private func path(_ file: URL) -> String {
    String(file.standardized.path.dropFirst(Tree.root.standardized.path.count + 1))
}

/// The headings' anchors as GitHub forms them: lower case, no punctuation, hyphens for spaces.
private func anchors(of path: String) -> Set<String> {
    var anchors: Set<String> = []
    for heading in SourceFile(path)?.lines.filter({ $0.hasPrefix("#") }) ?? [] {
        let text = heading.drop { $0 == "#" }.dropFirst().lowercased()
            .replacing(/\]\([^)]*\)/, with: "")
        let anchor = String(text.filter { $0.isLetter || $0.isNumber || " -_".contains($0) })
            .replacing(" ", with: "-")
        var name = anchor
        var count = 0
        while !anchors.insert(name).inserted {
            count += 1
            name = "\(anchor)-\(count)"
        }
    }
    return anchors
}
