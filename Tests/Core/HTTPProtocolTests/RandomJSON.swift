import HTTPProtocol
import Primitives

/// A tree of at most four levels whose texts mix ASCII, escapes and all planes of Unicode.
func randomTree(_ random: inout PRNG, depth: Int) -> JSONValue {
    switch random.next(below: depth < 4 ? 7 : 5) {
    case 0: return .null
    case 1: return .boolean(random.next(below: 2) == 0)
    case 2: return .integer(Int64(bitPattern: random.next()))
    case 3: return .number("\(random.next(below: 1_000)).\(random.next(below: 1_000))e-1")
    case 4: return .string(randomText(&random))
    case 5:
        return .array(
            (0..<random.next(below: 5)).map { _ in randomTree(&random, depth: depth + 1) })
    default:
        return .object(
            (0..<random.next(below: 5)).map { index in
                .init("\(index)" + randomText(&random), randomTree(&random, depth: depth + 1))
            })
    }
}

func randomText(_ random: inout PRNG) -> String {
    var text = ""
    for _ in 0..<random.next(below: 20) {
        let bound: UInt64 = [0x80, 0x800, 0x1_0000, 0x11_0000][Int(random.next(below: 4))]
        // No NUL, because the reader refuses it.
        if let scalar = Unicode.Scalar(UInt32(random.next(below: bound - 1)) + 1) {
            text.unicodeScalars.append(scalar)
        }
    }
    return text
}
