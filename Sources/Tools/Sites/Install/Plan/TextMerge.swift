/// Combines two changes of one text, as diff3(1) does. Nil if both change the same lines, or lines
/// that touch.
///
/// It doesn't run diff3, which reads only files, because the texts come from other machines and
/// have keys in them. The standard library finds the differences.
func merge(_ first: [UInt8], and second: [UInt8], from base: [UInt8]) -> [UInt8]? {
    let (original, one, other) = (lines(of: base), lines(of: first), lines(of: second))
    let kept = zip(positions(of: original, in: one), positions(of: original, in: other))
    var merged: [ArraySlice<UInt8>] = []
    var start = (original: 0, one: 0, other: 0)
    // Between two lines that both have kept, at most one of them may differ.
    for case (let index, (let inOne?, let inOther?)) in kept.enumerated() {
        let before = original[start.original..<index]
        let (mine, theirs) = (one[start.one..<inOne], other[start.other..<inOther])
        guard mine == before || theirs == before || mine == theirs else { return nil }
        merged += (mine == before ? theirs : mine) + original[index...].prefix(1)
        start = (index + 1, inOne + 1, inOther + 1)
    }
    return Array(merged.joined(separator: [UInt8(ascii: "\n")]))
}

private func lines(of bytes: [UInt8]) -> [ArraySlice<UInt8>] {
    bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
}

/// Where each original line is in the changed text, or nil if it is gone. The end comes last.
private func positions(
    of original: [ArraySlice<UInt8>], in changed: [ArraySlice<UInt8>]
) -> [Int?] {
    var removed: Set<Int> = []
    var inserted: Set<Int> = []
    for change in changed.map(Array.init).map(\.asText)
        .difference(from: original.map(Array.init).map(\.asText))
    {
        switch change {
        case .remove(let offset, _, _): removed.insert(offset)
        case .insert(let offset, _, _): inserted.insert(offset)
        }
    }
    var kept = (0...changed.count).filter { !inserted.contains($0) }[...]
    return (0...original.count).map { removed.contains($0) ? nil : kept.popFirst() }
}

/// Takes back what `fit-nginx-site` has changed in a site, so that it doesn't pass for an edit.
/// That script adds `reuseport` to the `listen` lines, and may turn their `http2` into `http2 on;`.
func unfitted(_ site: [UInt8], like model: [UInt8]) -> [UInt8] {
    guard site != model else { return site }
    func words(_ line: ArraySlice<UInt8>) -> [Substring] {
        Array(line).asText.split { $0.isWhitespace || $0 == ";" }
    }
    let (siteLines, modelLines) = (lines(of: site), lines(of: model))
    let added = siteLines.filter { words($0) == ["http2", "on"] && !modelLines.contains($0) }
    func plain(_ line: ArraySlice<UInt8>) -> [Substring] {
        words(line).filter { $0 != "reuseport" && ($0 != "http2" || added.isEmpty) }
    }
    let result = siteLines.filter { !added.contains($0) }.map { line in
        guard words(line).first == "listen", !modelLines.contains(line) else { return line }
        return modelLines.first { plain($0) == plain(line) } ?? line
    }
    return Array(result.joined(separator: [UInt8(ascii: "\n")]))
}
