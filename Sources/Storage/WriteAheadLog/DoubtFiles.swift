import Primitives
import Raft

// Stores Raft's `DoubtMarks`, which say that this node's log may have lost entries at its end, and
// which elections were forced despite that (see `LogDoubt.swift`).
//
// The marks are empty files in the log's directory, because a crash can't tear a file's name, and
// earlier versions ignore such files. For example, `forced.6.5.67` is an election in term 6 whose
// candidate's last entry was 67, of term 5. The file `doubt` marks the doubt, and `doubt.6` names
// its term. Earlier versions write and remove only the first.
extension DoubtMarks {
    private static let doubtName = "doubt"
    private static let forcedName = "forced"

    /// - Parameter names: the files in the log's directory.
    init(names: [String]) {
        let elections = names.compactMap(Self.election).sorted { $0.term < $1.term }
        let term = names.compactMap(Self.term).max() ?? .zero
        self.init(
            doubtTerm: names.contains(Self.doubtName) ? term : nil,
            forcedElections: Array(elections.suffix(ForcedElection.countMax)))
    }

    private var names: [String] {
        let forced = forcedElections.map {
            [$0.term.rawValue, $0.lastKept.term.rawValue, $0.lastKept.index.rawValue]
                .reduce(Self.forcedName) { "\($0).\($1)" }
        }
        guard let doubtTerm else { return forced }
        return forced + [Self.doubtName, "\(Self.doubtName).\(doubtTerm.rawValue)"]
    }

    private static func term(named name: String) -> Term? {
        guard name.hasPrefix("\(doubtName).") else { return nil }
        return UInt64(name.dropFirst(doubtName.count + 1)).flatMap(Term.init(encoded:))
    }

    private static func election(named name: String) -> ForcedElection? {
        let parts = name.split(separator: ".")
        let numbers = parts.dropFirst().compactMap { UInt64($0) }
        guard parts.first == forcedName[...], numbers.count == 3 else { return nil }
        return ForcedElection(
            term: Term(numbers[0]),
            lastKept: LogPosition(term: Term(numbers[1]), index: LogIndex(numbers[2])))
    }

    /// Makes these the directory's marks, durably.
    func store(in directory: String, on disk: inout some Disk) throws(DiskError) {
        let present = try disk.list(directory: directory)
        for name in names where !present.contains(name) {
            let file = try disk.open("\(directory)/\(name)", mode: .create)
            defer { disk.close(file) }
            try disk.sync(file)
        }
        try disk.sync(directory: directory)
        // Remove the marks that no longer apply. The directory also has the log's own files.
        for name in present where !names.contains(name) {
            let isMark = Self(names: [name]) != Self() || Self.term(named: name) != nil
            if isMark { try disk.remove("\(directory)/\(name)") }
        }
    }
}
