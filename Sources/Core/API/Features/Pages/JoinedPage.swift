import Primitives

/// A page with its styles and scripts inside it, so that a browser needs one round trip for all of
/// them. On a slow mobile network a round trip takes as long as 100 kB, and a browser learns of a
/// module only when it has the module that imports it.
struct JoinedPage {
    private(set) var html = ""
    /// The hashes of the inlined scripts and styles, by the directive of the Content Security
    /// Policy that must allow them.
    private(set) var hashes: [String: [String]] = [:]

    /// Replaces each `<link rel="stylesheet">` and `<script>` that has a line of its own. If a file
    /// can't be joined, its tag stays, and the browser loads it in the usual way.
    /// - Parameter read: gives the file at a path such as `buyer/app.js`.
    init?(at path: String, _ read: @escaping (String) -> String?) {
        guard let page = read(path) else { return nil }
        html = page.sourceLines.map { join($0, read) ?? String($0) }.joined(separator: "\n")
    }

    private mutating func join(_ line: Substring, _ read: @escaping (String) -> String?) -> String?
    {
        // Split `<script src="/pages/buyer/app.js">` into the tag's start and the file's path.
        let parts = line.drop { $0 == " " }.split(separator: "\"/pages/")
        guard parts.count == 2 else { return nil }
        let path = String(parts[1].prefix { $0 != "\"" })
        return switch parts[0] {
        case #"<link rel="stylesheet" href="#: element("style", read(path))
        case "<script src=": element("script", read(path))
        case #"<script type="module" src="#:
            element("script", JoinedModules.script(of: path, read), attributes: #" type="module""#)
        default: nil
        }
    }

    private mutating func element(
        _ name: String, _ text: String?, attributes: String = ""
    ) -> String? {
        // Don't inline a text with which HTML would end the element early, or that HTML would
        // alter, which would change its hash.
        guard let text, !["</\(name)", "<!--", "\r"].contains(where: text.includes) else {
            return nil
        }
        let hash = Base64.encode(SHA256.digest(Array(text.utf8)).bytes)
        hashes["\(name)-src", default: []].append("'sha256-\(hash)'")
        return "<\(name)\(attributes)>\(text)</\(name)>"
    }
}

/// Bundles a JavaScript module and everything that it imports into one script. Each module becomes
/// a block of its own, after the modules that it needs:
///
/// ```js
/// { // buyer/home.js
/// const { call } = $exports["common/api.js"];
/// async function show() { … }
/// $exports["buyer/home.js"] = { show };
/// }
/// ```
///
/// This is not a parser. It reads `import { a, b as c } from "./file.js";` and `export` before a
/// `const`, `function` or `class`, each at the start of a line. Modules behind `import()` stay
/// separate files. Comments that fill whole lines are left out, so that the page arrives sooner. So
/// is indentation, even inside a template literal.
struct JoinedModules {
    private let read: (String) -> String?
    private var blocks: [(path: String, code: String)] = []
    /// By module, the names that other modules import from it.
    private var wanted: [String: Set<Substring>] = [:]

    private static let declarations = ["const ", "function", "async function", "class "]

    /// Nil if a module is missing, is part of a cycle, or imports or exports in another way.
    /// - Parameter read: gives the file at a path such as `buyer/app.js`.
    static func script(of entry: String, _ read: @escaping (String) -> String?) -> String? {
        var joined = JoinedModules(read: read)
        guard joined.add(entry, importers: []) else { return nil }
        return joined.blocks.reduce("const $exports = {};\n") { script, block in
            let names = joined.wanted[block.path, default: []].sorted().joined(separator: ", ")
            return script + "{ // \(block.path)\n\(block.code)"
                + "$exports[\"\(block.path)\"] = { \(names) };\n}\n"
        }
    }

    /// Adds a module's block after those of its imports. Returns false if it can't be bundled.
    private mutating func add(_ path: String, importers: [String]) -> Bool {
        if blocks.contains(where: { $0.path == path }) { return true }
        guard !importers.contains(path), let source = read(path) else { return false }
        let folder = path.prefix { $0 != "/" }
        var code = ""
        var lines = Self.withoutComments(source.sourceLines[...])
        while var line = lines.popFirst() {
            if line.hasPrefix("import ") {
                // An import may span several lines, and ends with the quoted path.
                while !line.contains("\""), let next = lines.popFirst() { line += next }
                guard let found = Import(line, in: folder),
                    add(found.path, importers: importers + [path])
                else { return false }
                wanted[found.path, default: []].formUnion(found.names.map(\.exported))
                line = found.declaration[...]
            } else if line.hasPrefix("export ") {
                line = line.dropFirst("export ".count)
                guard Self.declarations.contains(where: line.hasPrefix) else { return false }
            }
            code += Self.anchoringImports(of: line.drop { $0 == " " }, in: folder) + "\n"
        }
        blocks.append((path, code))
        return true
    }

    private static func withoutComments(_ source: ArraySlice<Substring>) -> ArraySlice<Substring> {
        var rest = source
        var kept = ArraySlice<Substring>()
        while let line = rest.first {
            let start = line.utf8.drop { $0 == UInt8(ascii: " ") }
            // Drop a block comment only if no code follows its `*/` on the same line.
            if start.starts(with: "/*".utf8),
                let end = rest.firstIndex(where: { $0.includes("*/") }),
                rest[end].hasSuffix("*/"), !rest[end].dropLast().includes("*/")
            {
                rest = rest[(end + 1)...]
                continue
            }
            if !start.starts(with: "//".utf8) { kept.append(line) }
            rest.removeFirst()
        }
        return kept
    }

    /// Makes the path of a relative `import()` absolute, because the joined script has the page's
    /// address, not its module's.
    private static func anchoringImports(of line: Substring, in folder: Substring) -> Substring {
        guard line.includes("import(") else { return line }
        return ["import(\"", "import(`"].reduce(line) { line, start in
            line.replacing("\(start).", with: "\(start)/pages/\(folder)/.")
        }
    }
}

/// A parsed `import { a, b as c } from "./file.js";`.
private struct Import {
    let path: String
    private(set) var names: [(exported: Substring, local: Substring)] = []

    init?(_ statement: Substring, in folder: Substring) {
        let parts = statement.split(separator: "\"")
        guard parts.count == 3, parts[2] == ";", parts[0].hasPrefix("import {"),
            parts[0].hasSuffix("} from ")
        else { return nil }
        if parts[1].hasPrefix("./") {
            path = "\(folder)\(parts[1].dropFirst())"
        } else if parts[1].hasPrefix("../") {
            path = String(parts[1].dropFirst(3))
        } else {
            return nil
        }
        let list = parts[0].dropFirst("import {".count).dropLast("} from ".count)
        for entry in list.split(separator: ",") {
            let words = entry.split(separator: " ")
            if let first = words.first, let last = words.last { names.append((first, last)) }
        }
    }

    var declaration: String {
        let list = names.map { $0 == $1 ? String($0) : "\($0): \($1)" }.joined(separator: ", ")
        return "const { \(list) } = $exports[\"\(path)\"];"
    }
}

// Every request thread joins the page as it starts, and bytes are faster to search than characters.
extension StringProtocol {
    var sourceLines: [Substring] {
        String(self).utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            .map(Substring.init)
    }

    func includes(_ text: String) -> Bool {
        let (bytes, wanted) = (Array(utf8), Array(text.utf8))
        return bytes.indices.contains {
            bytes[$0] == wanted[0] && bytes[$0...].starts(with: wanted)
        }
    }
}
