import SystemIO

/// A command's options, and the run that they describe.
protocol BenchCommand {
    var help: String { get }
    var nodes: [SocketAddress] { get }
    /// The defaults with `--small`. Other options override them, even those that come before it.
    var small: Self { get }

    /// Reads the current option, unless it is `--json`.
    mutating func readOption(_ arguments: inout Arguments) throws(BenchError)
    /// Settles what depends on several options.
    mutating func finishOptions() throws(BenchError)
    func run(on loop: EventLoop, at nodes: ClusterNodes, show: ShowReport) throws(BenchError)
}

extension BenchCommand {
    var small: Self { self }
    func finishOptions() {}

    func parse(_ words: ArraySlice<String>) throws(BenchError) -> (Self, ReportForm) {
        var command = words.contains("--small") ? small : self
        var arguments = Arguments(words)
        var form = ReportForm.text
        while let option = try arguments.next() {
            if option == "--json" { form = .json } else { try command.readOption(&arguments) }
        }
        try command.finishOptions()
        return (command, form)
    }
}
