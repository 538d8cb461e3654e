import CommandSupport
import HTTPProtocol
import SystemIO

/// A `node.json` whose lists can be changed without touching the comments and settings around them.
struct ConfigurationText {
    let path: String
    /// As they were when the file was read.
    let settings: JSONValue
    private(set) var bytes: [UInt8]

    init(path: String) throws(CommandError) {
        try self.init((try? readFile(path)) ?? [], at: path)
    }

    init(_ bytes: [UInt8], at path: String) throws(CommandError) {
        guard let settings = try? JSONValue(parsing: bytes, dialect: .configuration) else {
            throw CommandError("\(path) can't be read as a node's configuration")
        }
        self.path = path
        self.settings = settings
        self.bytes = bytes
    }

    /// Adds a key to `api_keys`, with the role of its holder's last key.
    mutating func addKey(
        _ key: String, of holder: String, removingOthers: Bool = false
    ) throws(CommandError) {
        let last = settings.list("api_keys").last { $0["name"]?.text == holder }
        guard let role = last?["role"]?.text else {
            throw CommandError("\(path) has no key with the name \(holder)")
        }
        edit(
            "api_keys", removing: { removingOthers && $0["name"]?.text == holder },
            adding: ["\n" + NewCluster.keyEntry(name: holder, key: key, role: role)])
    }

    /// Removes and adds elements of a top-level list. Does nothing if the file has no such list.
    /// - Parameter additions: the text of each new element, with the white space before it.
    mutating func edit(
        _ list: String, removing isRemoved: (JSONValue) -> Bool, adding additions: [String] = []
    ) {
        let separators = separators(of: list)
        guard let first = separators.first, let last = separators.last else { return }
        var elements = zip(separators, separators.dropFirst()).map { Array(bytes[($0 + 1)..<$1]) }
        func value(_ text: [UInt8]) -> JSONValue? {
            try? JSONValue(parsing: text, dialect: .configuration)
        }
        // After a trailing comma, the last "element" is only white space and comments. It doesn't
        // parse, and stays at the end.
        let trailer = elements.last.flatMap(value) == nil ? elements.suffix(1) : []
        // Keep the elements that parse and aren't to be removed.
        elements = elements.filter { value($0).map(isRemoved) == false }
        elements += additions.map { Array($0.utf8) } + trailer
        bytes.replaceSubrange((first + 1)..<last, with: Array(elements.joined(separator: ",".utf8)))
    }

    /// The offsets of the list's brackets, and of the commas between its elements.
    private func separators(of list: String) -> [Int] {
        var offsets = [Int]()
        var depth = 0
        var offset = 0
        var lastString: ArraySlice<UInt8> = []
        while offset < bytes.count {
            switch Unicode.Scalar(bytes[offset]) {
            // Skip a comment, up to the end of its line.
            case "/": offset = bytes[offset...].firstIndex(of: UInt8(ascii: "\n")) ?? bytes.count
            case "\"":
                let start = offset + 1
                offset = start
                // The file has been parsed, so each string ends.
                while bytes[offset] != UInt8(ascii: "\"") {
                    offset += bytes[offset] == UInt8(ascii: "\\") ? 2 : 1
                }
                lastString = bytes[start..<offset]
            case "[" where depth == 1 && lastString.elementsEqual(list.utf8):
                offsets = [offset]
                depth = 2
            case "[", "{": depth += 1
            case "," where depth == 2 && !offsets.isEmpty: offsets.append(offset)
            case "]" where depth == 2 && !offsets.isEmpty: return offsets + [offset]
            case "]", "}": depth -= 1
            default: break
            }
            offset += 1
        }
        return []
    }
}
