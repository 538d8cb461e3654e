import SystemIO

extension BenchError: CommandLineFailure {}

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
