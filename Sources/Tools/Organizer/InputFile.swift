import CommandSupport
import Glibc
import SeatingPlans
import SystemIO

/// Reads the file that a user has named to a command: seats, prices, orders or an export.
enum InputFile {
    /// A year's export of a payment provider is much larger than any table about one show.
    static let exportBytesMax = 256 << 20

    static let encoding = Parameter.option(
        "--encoding NAME",
        "the file's encoding, if it isn't UTF-8, such as WINDOWS-1252 or UTF-16.",
        "`iconv -l` lists the names")

    /// - Parameter path: `-` is the standard input.
    /// - Returns: the file in UTF-8 if `encoding` is given, and otherwise as it is.
    static func bytes(at path: String, encoding: String?, bytesMax: Int = PlanLimits.fileBytes)
        throws -> [UInt8]
    {
        let file = try readFile(path == "-" ? "/dev/stdin" : path, bytesMax: bytesMax)
        return try encoding.map { try utf8(of: file, in: $0, path, bytesMax) } ?? file
    }

    /// An export, which is checked like all other files.
    static func export(at path: String, encoding: String?) throws -> FileText {
        let file = try bytes(at: path, encoding: encoding, bytesMax: exportBytesMax)
        return try naming(path) { () throws(PlanErrors) in try FileText(file) }
    }

    /// Puts the file's name before the reason why it can't be read.
    static func naming<Result>(_ path: String, _ read: () throws(PlanErrors) -> Result)
        throws(CommandError) -> Result
    {
        do { return try read() } catch { throw CommandError("\(path): \(error.errors[0])") }
    }

    private static func utf8(of file: [UInt8], in encoding: String, _ path: String, _ bytesMax: Int)
        throws(CommandError) -> [UInt8]
    {
        guard let converter = iconv_open("UTF-8", encoding), Int(bitPattern: converter) != -1 else {
            throw .misused("--encoding \(encoding) is unknown; `iconv -l` lists the names")
        }
        defer { iconv_close(converter) }
        var failure: Int32?
        let capacity = min(4 * file.count, bytesMax)
        let text = [UInt8](unsafeUninitializedCapacity: capacity) { text, count in
            file.withUnsafeBytes { file in
                var (source, sourceLeft) = (Self.pointer(file.baseAddress), file.count)
                var (target, targetLeft) = (Self.pointer(text.baseAddress), capacity)
                if iconv(converter, &source, &sourceLeft, &target, &targetLeft) == -1 {
                    failure = errno
                }
                count = capacity - targetLeft
            }
        }
        guard let failure else { return text }
        let line = text.count { $0 == UInt8(ascii: "\n") } + 1
        throw CommandError(
            failure == E2BIG
                ? "\(path) has more than \(bytesMax >> 20) MiB as UTF-8"
                : "\(path): line \(line): this isn't text in \(encoding)")
    }

    private static func pointer(_ address: UnsafeRawPointer?) -> UnsafeMutablePointer<CChar>? {
        UnsafeMutableRawPointer(mutating: address)?.assumingMemoryBound(to: CChar.self)
    }
}
