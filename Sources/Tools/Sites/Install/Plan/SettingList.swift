import HTTPProtocol

/// The settings in one of a machine's files, for showing what an installation changes.
///
/// Plans end up in logs and in tickets. So only files of a known form have settings, and a value
/// that may be a secret is compared, but never shown.
struct SettingList {
    private struct Setting: Equatable {
        let name: String
        let value: String
        /// Nil for a secret.
        var shown: String?
    }

    /// A site can have secrets in any other directive, even in the first word of a line.
    private static let plainDirectives: Set<Substring> = [
        "access_log", "default", "include", "keepalive", "keepalive_timeout", "listen",
        "real_ip_header", "server", "server_name", "set_real_ip_from", "ssl_certificate",
        "ssl_certificate_key", "zone",
    ]

    private var settings: [Setting] = []

    init(_ bytes: [UInt8], at path: String) {
        if path == Service.node.settings {
            add((try? ConfigurationText(bytes, at: path))?.settings ?? .object([]), named: "")
        } else if path.hasSuffix("/settings") {
            addArguments(bytes)
        } else if path.hasPrefix(Machine.nginxSites) {
            for line in bytes.asText.split(separator: "\n") { addDirective(line) }
        }
    }

    /// Returns lines such as `--keep-days: 30 -> 1`. For a list, they have only the elements that
    /// go or come.
    func changes(since old: SettingList) -> [String] {
        let gone = old.settings.filter { !settings.contains($0) }
        let come = settings.filter { !old.settings.contains($0) }
        return Set((gone + come).map(\.name)).sorted().map { name in
            let sides = [gone, come].map { side in
                let values = side.filter { $0.name == name }.map { $0.shown ?? "(hidden)" }
                return values.isEmpty ? "(none)" : values.joined(separator: ", ")
            }
            // The password and the query of a URL.
            return "\(name): \(sides[0]) -> \(sides[1])"
                .replacing(/:\/\/\S*@/, with: "://(hidden)@")
                .replacing(/\?[^\s"]+/, with: "?(hidden)")
        }
    }

    private static func isSecret(_ name: String) -> Bool {
        name.hasSuffix("secret") || name.hasSuffix("sha256")
    }

    private mutating func add(_ json: JSONValue, named name: String) {
        if case .object(let members) = json {
            for one in members { add(one.value, named: name + (name.isEmpty ? "" : ".") + one.key) }
        } else {
            var elements = [json]
            if case .array(let all) = json { elements = all }
            settings += elements.map {
                Setting(name: name, value: $0.json, shown: Self.text(of: $0, named: name))
            }
        }
    }

    private static func text(of json: JSONValue, named name: String) -> String {
        guard case .object(let members) = json else {
            return isSecret(name) ? "(hidden)" : json.json
        }
        let parts = members.map { "\($0.key): \(text(of: $0.value, named: $0.key))" }
        return "{\(parts.joined(separator: ", "))}"
    }

    /// The programs read their secrets from files, but the environment may have any.
    private mutating func addArguments(_ bytes: [UInt8]) {
        for option in (" " + ServiceSettings(bytes).arguments.joined(separator: " "))
            .split(separator: " --", omittingEmptySubsequences: false).enumerated()
        {
            let key = option.offset == 0 ? "" : option.element.prefix { !" =".contains($0) }
            let value = String(option.element.dropFirst(key.count + 1))
            let name = key.isEmpty ? "arguments" : "--\(key)"
            settings.append(Setting(name: name, value: value, shown: value.isEmpty ? "on" : value))
        }
        for line in bytes.asText.split(separator: "\n") where !line.hasPrefix("ARGUMENTS=") {
            guard let name = line.prefixMatch(of: /(\w+)=/)?.1 else { continue }
            settings.append(Setting(name: String(name), value: String(line)))
        }
    }

    private mutating func addDirective(_ line: Substring) {
        let code = line.prefix { $0 != "#" }
        let words = code.prefix { !";{".contains($0) }.split(whereSeparator: \.isWhitespace)
        guard let first = words.first else { return }
        let isAddress =
            first.allSatisfy { $0.isHexDigit || ".:/".contains($0) }
            && first.contains { ".:".contains($0) }
        let isPlain = isAddress || Self.plainDirectives.contains(first)
        settings.append(
            Setting(
                name: isPlain ? String(first) : "other lines",
                value: code.filter { !$0.isWhitespace },
                shown: isPlain ? words.dropFirst().joined(separator: " ") : nil))
    }
}

extension JSONValue {
    fileprivate var json: String {
        var bytes: [UInt8] = []
        appendJSON(to: &bytes)
        return bytes.asText
    }
}
