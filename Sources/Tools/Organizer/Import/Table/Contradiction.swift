import SeatingPlans

/// Evidence that a table would be booked wrongly, with the options that would settle it.
struct Contradiction {
    enum Remedy {
        case column(ColumnChoice)
        case skip(LineSkip)
    }

    let finding: PlanError
    /// The most likely one comes first. If there is none, the table must be corrected.
    var remedies: [Remedy]
    /// The option that says that the column doesn't matter.
    var dismissal: ColumnChoice?
}

extension OrderTable {
    /// The contradictions, each with its advice. After each one, the table is read again as
    /// advised, so that the options in the errors work together.
    func contradictions(in file: [UInt8], roundsLeft: Int = 8) -> [PlanError] {
        guard let found = CrossCheck(self).first else { return [] }
        let readings = found.remedies.map { try? reading(file, with: $0) }
        let options = zip(found.remedies, readings).map(advice)
        var error = found.finding
        error.message +=
            options.isEmpty ? ". Correct the table" : ". Add \(options.joined(separator: ", or "))"
        if let dismissal = found.dismissal {
            error.message += ". If the column doesn't matter, add \(dismissal) \(leavesOut(0))"
        }
        guard roundsLeft > 0, case let next?? = readings.first else { return [error] }
        return [error] + next.contradictions(in: file, roundsLeft: roundsLeft - 1)
    }

    private func reading(_ file: [UInt8], with remedy: Contradiction.Remedy) throws -> Self {
        var (choices, skips) = (choices, skips.map(\.typed))
        switch remedy {
        case .column(let choice): choices = choice.added(to: choices)
        case .skip(let skip): skips.append(skip.typed)
        }
        return try Self(file, choices: choices, skips: skips, for: event, hall)
    }

    private func advice(_ remedy: Contradiction.Remedy, _ reading: Self?) -> String {
        // A line with an error isn't left out, because it stops the import.
        let kept = reading.map {
            Set($0.sales.map(\.line.number) + $0.errors.compactMap(\.location.line))
        }
        let effect = leavesOut(sales.count { kept?.contains($0.line.number) == false })
        return switch remedy {
        case .column(let choice): "\(choice) \(choice.purpose) \(effect)"
        case .skip(let skip): "\(skip) \(effect)"
        }
    }
}

/// What advice says about each of its options.
func leavesOut(_ lineCount: Int) -> String {
    "(leaves out \(lineCount) \(lineCount == 1 ? "line" : "lines"))"
}
