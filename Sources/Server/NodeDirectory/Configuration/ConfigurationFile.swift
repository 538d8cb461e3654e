import HTTPProtocol
import Primitives

/// Parses a node's configuration file, and reads the secret files that it refers to.
struct ConfigurationFile {
    let path: String
    let contents: FileContents

    /// The file's top-level object.
    func root() throws(ConfigurationError) -> ConfigurationObject {
        let bytes: [UInt8]
        do {
            bytes = try contents(path)
        } catch {
            throw self.error("", nil, .unreadable(error))
        }
        let value = try value(in: bytes)
        guard case .object(let members) = value else {
            throw error("", value, .wrongType(expected: "an object"))
        }
        return ConfigurationObject(file: self, path: "", members: members)
    }

    private func value(in bytes: [UInt8]) throws(ConfigurationError) -> JSONValue {
        do {
            return try JSONValue(parsing: bytes, dialect: .configuration)
        } catch {
            throw self.error(error.path, nil, .malformed(error.explanation(in: bytes)))
        }
    }

    /// Resolves a path relative to the file's own folder.
    func resolve(_ relative: String) -> String {
        let folder = path.lastIndex(of: "/").map { path[..<$0] }
        if relative.hasPrefix("/") { return relative }
        if relative == "." { return folder.map { $0.isEmpty ? "/" : String($0) } ?? "." }
        return folder.map { "\($0)/\(relative)" } ?? relative
    }

    /// Reads a secret from its file.
    func secret(key: String, in relative: String) throws(ConfigurationError) -> SavedSecret {
        do {
            return SavedSecret(
                file: try contents(resolve(relative)),
                textBytesMin: NodeConfiguration.secretBytesMin)
        } catch {
            throw self.error(key, .string(relative), .unreadable(error))
        }
    }

    func error(
        _ key: String, _ value: JSONValue?, _ reason: ConfigurationError.Reason
    ) -> ConfigurationError {
        ConfigurationError(file: path, key: key, value: value.map(shortText), reason: reason)
    }

    private func shortText(_ value: JSONValue) -> String {
        var bytes: [UInt8] = []
        value.appendJSON(to: &bytes)
        let text = String(decoding: bytes, as: UTF8.self)
        return text.count > 120 ? text.prefix(120) + "…" : text
    }
}
