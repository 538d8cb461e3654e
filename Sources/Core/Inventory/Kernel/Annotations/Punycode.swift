/// RFC 3492, with the parameters of its §5.
enum Punycode {
    /// DNS has no longer labels, and the work grows with the square of the length.
    private static let labelLengthMax = 63

    /// A domain's label as DNS has it: `xn--bcher-kva` for the code points of `bücher`.
    static func label(_ points: [Int]) -> String {
        var output = points.filter { $0 < 0x80 }.map { UInt8($0) }
        let plainCount = output.count
        guard plainCount < points.count, points.count <= labelLengthMax else {
            return String(String.UnicodeScalarView(points.compactMap { Unicode.Scalar($0) }))
        }
        if plainCount > 0 { output.append(UInt8(ascii: "-")) }
        var (done, least, delta, bias) = (plainCount, 0x80, 0, 72)
        while let next = points.lazy.filter({ [least] in $0 >= least }).min() {
            delta += (next - least) * (done + 1)
            for point in points {
                if point < next { delta += 1 }
                guard point == next else { continue }
                append(delta, bias: bias, to: &output)
                bias = adaptedBias(delta / (done == plainCount ? 700 : 2), count: done + 1)
                (delta, done) = (0, done + 1)
            }
            (delta, least) = (delta + 1, next + 1)
        }
        return "xn--" + String(decoding: output, as: UTF8.self)
    }

    /// An integer of variable length (§3.3).
    private static func append(_ number: Int, bias: Int, to output: inout [UInt8]) {
        func digit(_ value: Int) -> UInt8 { UInt8(value < 26 ? 0x61 + value : 0x30 + value - 26) }
        var rest = number
        for place in 1... {
            let threshold = min(26, max(1, 36 * place - bias))
            if rest < threshold { break }
            output.append(digit(threshold + (rest - threshold) % (36 - threshold)))
            rest = (rest - threshold) / (36 - threshold)
        }
        output.append(digit(rest))
    }

    /// §6.1, after the delta was damped.
    private static func adaptedBias(_ damped: Int, count: Int) -> Int {
        var (delta, bias) = (damped + damped / count, 0)
        while delta > 455 { (delta, bias) = (delta / 35, bias + 36) }
        return bias + 36 * delta / (delta + 38)
    }
}
