// Parses command lines for all of Holdfast's programs, and defines their exit codes.

/// An error type that can describe an invalid command line.
package protocol CommandLineError: Error {
    static func usage(_ reason: String) -> Self
}

/// An error in a command line, or in a file that it names.
package struct UsageError: CommandLineError, Hashable, CustomStringConvertible {
    package let description: String
    package init(_ description: String) { self.description = description }

    package static func usage(_ reason: String) -> UsageError { UsageError(reason) }
}

/// The process's exit codes.
package enum ExitCode {
    package static let success: Int32 = 0
    /// The command line was valid, but the command failed.
    package static let failure: Int32 = 1
    /// The command line was invalid.
    package static let usage: Int32 = 2
}

/// Whether a command's arguments ask for help, regardless of what else they contain.
package func asksForHelp(_ arguments: some Sequence<String>) -> Bool {
    // Everything after `--` is a positional argument, such as a seat's id.
    arguments.prefix { $0 != "--" }.contains { ["--help", "-h"].contains($0) }
}

/// Reads a command's arguments, option by option. Every program uses it, so they all accept
/// `--name value`, `--name=value`, `--name`, and positional arguments anywhere in between. A single
/// `-` is positional, and so is everything after `--`.
package struct CommandLineReader<Failure: CommandLineError> {
    private var rest: ArraySlice<String>
    /// If one of these appears in place of a value, the value is missing.
    private let options: Set<String>
    private let names: [String]
    /// The option that `next` has returned.
    package private(set) var option = ""
    /// The value after the option's equals sign, until it is read.
    private var attached: String?

    /// The positional arguments so far. Complete once `next` has returned nil.
    package private(set) var positionals: [String] = []

    /// - Parameter names: the positional arguments' names, in order. A name in brackets is
    ///   optional, and the last one may be repeated if it has a `…`.
    /// - Parameter options: names that can't be another option's value, except after an equals
    ///   sign.
    package init(
        _ arguments: some Sequence<String>, positionals names: [String] = [],
        options: Set<String> = []
    ) {
        rest = Array(arguments)[...]
        self.names = names
        self.options = options
    }

    /// The next option's name, or nil at the end.
    package mutating func next() throws(Failure) -> String? {
        if attached != nil { throw .usage("\(option): doesn't take a value") }
        while let argument = rest.popFirst() {
            if argument == "--" {
                positionals += rest
                rest = []
                break
            }
            let isOption = argument.hasPrefix("-") && argument != "-"
            if !isOption {
                positionals.append(argument)
                continue
            }
            let parts = argument.split(
                separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            option = String(parts[0])
            attached = parts.count > 1 ? String(parts[1]) : nil
            return option
        }
        try checkPositionalCount()
        return nil
    }

    /// The value of the option that `next` has returned.
    package mutating func value() throws(Failure) -> String {
        if attached == nil, rest.first.map(options.contains) ?? true {
            throw .usage("\(option): missing value")
        }
        let value = attached.take() ?? rest.removeFirst()
        guard !value.isEmpty else { throw .usage("\(option): empty") }
        return value
    }

    /// The value as a whole number.
    package mutating func integer<Number: FixedWidthInteger>(
        in range: ClosedRange<Number>
    ) throws(Failure) -> Number {
        try Failure.wholeNumber(try value(), of: option, in: range)
    }

    /// The error for an option that `next` has returned, but that the command doesn't know.
    package var unknownOption: Failure { .usage("\(option): unknown argument") }

    private func checkPositionalCount() throws(Failure) {
        let requiredCount = names.count { !$0.hasPrefix("[") }
        let isVariadic = names.last?.contains("…") ?? false
        let hasTooFew = positionals.count < requiredCount
        let hasTooMany = positionals.count > names.count && !isVariadic
        guard hasTooFew || hasTooMany else { return }
        throw .usage(
            names.isEmpty
                ? "\(positionals[0]): unknown argument"
                : "expected \(names.joined(separator: " "))")
    }
}
