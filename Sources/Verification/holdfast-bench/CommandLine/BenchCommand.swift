import SystemIO

/// A subcommand of `holdfast-bench`: its options, and the run that they describe.
protocol BenchCommand {
    var help: String { get }
    var nodes: [SocketAddress] { get }
    /// The defaults with `--small`. Other options override them, even those that come before it.
    var small: Self { get }

    /// Reads the current option, unless it is `--json`.
    mutating func readOption(_ arguments: inout Arguments) throws(BenchError)
    /// Checks and completes whatever depends on several options.
    mutating func finishOptions() throws(BenchError)
    func run(on loop: EventLoop, at nodes: ClusterNodes, show: ShowReport) throws(BenchError)
}

extension BenchCommand {
    var small: Self { self }
    func finishOptions() {}

    func parse(_ commandLine: ArraySlice<String>) throws(BenchError) -> (Self, ReportForm) {
        var command = commandLine.contains("--small") ? small : self
        var arguments = Arguments(commandLine)
        var form = ReportForm.text
        while let option = try arguments.next() {
            if option == "--json" { form = .json } else { try command.readOption(&arguments) }
        }
        try command.finishOptions()
        return (command, form)
    }
}

extension BenchError: CommandLineError {}

typealias Arguments = CommandLineReader<BenchError>

extension Arguments {
    var notAnOption: BenchError { .usage("unknown option '\(option)'") }

    /// The option's value as comma-separated process ids.
    mutating func processes() throws(BenchError) -> [ProcessNumber] {
        let text = try value()
        return try text.split(separator: ",", omittingEmptySubsequences: false).map {
            number throws(BenchError) in
            guard let number = Int(number), number > 0 else {
                throw .usage("\(option) must be process ids, not '\(number)'")
            }
            return ProcessNumber(number)
        }
    }

    /// The option's value as `host:port`.
    mutating func address() throws(BenchError) -> SocketAddress {
        let all = try addresses()
        guard all.count == 1 else { throw .usage("\(option) must be one host:port") }
        return all[0]
    }

    /// The option's value as a comma-separated list of `host:port`.
    mutating func addresses() throws(BenchError) -> [SocketAddress] {
        let text = try value()
        return try text.split(separator: ",", omittingEmptySubsequences: false).map {
            name throws(BenchError) in
            guard let address = SocketAddress(String(name)) else {
                throw .usage("\(option) must be a numeric host:port, not '\(name)'")
            }
            return address
        }
    }
}
