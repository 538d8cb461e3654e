import Primitives
import SystemIO

/// The shop's own record of the money that it collects. The file has a line `reference,amount` for
/// each transaction, and refunds are negative.
final class Till {
    private var disk = PosixDisk()
    private let path: String
    private let file: FileHandle
    private var size = 0
    /// By session: its reference and what it paid.
    private var taken: [Int: (reference: String, amount: Int64)] = [:]

    /// Creates the file. Fails if it already exists.
    init(_ path: String) throws(BenchError) {
        self.path = path
        do throws(DiskError) {
            file = try disk.open(path, mode: .create)
        } catch {
            throw .file(path, reason: "\(error)")
        }
    }

    /// Takes a buyer's money, once for each session.
    func take(_ amount: Int64, reference: String, session: Int) throws(BenchError) {
        guard taken[session] == nil else { return }
        taken[session] = (reference, amount)
        try recordSale(reference, amount)
    }

    /// Gives the session's money back, if it has paid.
    func giveBack(session: Int) throws(BenchError) {
        guard let (reference, amount) = taken.removeValue(forKey: session) else { return }
        try recordSale(reference, -amount)
    }

    private func recordSale(_ reference: String, _ amount: Int64) throws(BenchError) {
        let line = Array("\(reference),\(amount)\n".utf8)
        do throws(DiskError) {
            try disk.write(file, at: size, line)
        } catch {
            throw .file(path, reason: "\(error)")
        }
        size += line.count
    }
}
