/// The arguments that a command accepts.
package struct CommandSyntax {
    /// The names of its positional arguments, in order, as `CommandLineReader` takes them.
    package var positionals: [String]
    /// Options that have a value and are given once.
    package var options: Set<String>
    /// Options that have a value and may be repeated.
    package var repeatable: Set<String>
    /// Options that have no value.
    package var flags: Set<String>

    package init(
        positionals: [String] = [], options: Set<String> = [], repeatable: Set<String> = [],
        flags: Set<String> = []
    ) {
        self.positionals = positionals
        self.options = options
        self.repeatable = repeatable
        self.flags = flags
    }
}

/// A command's parsed arguments, by name.
package struct ParsedArguments: Sendable {
    package let positionals: [String]
    private let values: [String: [String]]
    private let flags: Set<String>

    package init(
        _ arguments: some Sequence<String>, _ syntax: CommandSyntax
    ) throws(UsageError) {
        let options = syntax.options.union(syntax.repeatable)
        var reader = CommandLineReader<UsageError>(
            arguments, positionals: syntax.positionals, options: options.union(syntax.flags))
        var values: [String: [String]] = [:]
        var flags: Set<String> = []
        while let option = try reader.next() {
            if syntax.flags.contains(option) {
                flags.insert(option)
            } else if options.contains(option) {
                let value = try reader.value()
                guard syntax.repeatable.contains(option) || values[option] == nil else {
                    throw UsageError("\(option): given twice")
                }
                values[option, default: []].append(value)
            } else {
                throw reader.unknownOption
            }
        }
        positionals = reader.positionals
        self.values = values
        self.flags = flags
    }

    /// The option's last value, or nil if it isn't given.
    package func value(_ option: String) -> String? { values[option]?.last }

    /// The value of a required option.
    package func required(_ option: String) throws(UsageError) -> String {
        guard let value = value(option) else { throw UsageError("\(option): missing") }
        return value
    }

    /// All values of a repeatable option, in order.
    package func values(_ option: String) -> [String] { values[option] ?? [] }

    /// The value as a whole number.
    package func integer<Number: FixedWidthInteger>(
        _ option: String, in range: ClosedRange<Number> = 0...(.max)
    ) throws(UsageError) -> Number? {
        guard let text = value(option) else { return nil }
        return try UsageError.wholeNumber(text, of: option, in: range)
    }

    /// All addresses that the option's `HOST:PORT` resolves to, for listening.
    package func addresses(_ option: String) throws(UsageError) -> [SocketAddress] {
        let address = try required(option)
        do throws(AddressError) {
            return try SocketAddress.resolve(address)
        } catch {
            throw UsageError("\(option): \(error)")
        }
    }

    package func has(_ flag: String) -> Bool { flags.contains(flag) }

    /// Whether one of these options is given.
    package func hasAny(_ options: Set<String>) -> Bool { options.contains { values[$0] != nil } }
}

extension String {
    /// The URL without trailing slashes, so that a path can be appended.
    package var withoutTrailingSlashes: String {
        var text = self
        while text.hasSuffix("/") { text.removeLast() }
        return text
    }
}

extension CommandLineError {
    /// Reads an option's value as a whole number.
    static func wholeNumber<Number: FixedWidthInteger>(
        _ text: String, of option: String, in range: ClosedRange<Number>
    ) throws(Self) -> Number {
        guard let number = Number(text), range.contains(number) else {
            let limits = range.upperBound == .max ? "" : ", \(range.lowerBound)…\(range.upperBound)"
            throw .usage("\(option): must be a whole number\(limits), not '\(text)'")
        }
        return number
    }
}
