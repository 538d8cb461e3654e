import CommandSupport

/// What the words in an export's `status` column say about a row's money. Each provider has words
/// of its own, so only a few are known, and the user explains the others with `--status`.
struct StatusWords {
    enum Meaning: String {
        case arrived, failed
    }

    static let option = Parameter.option(
        "--status WORD=MEANING",
        "say whether the money of rows with this status has `arrived` or `failed`. You can give",
        "several"
    ).repeatable

    private var meanings: [String: Meaning] = [
        "": .arrived, "paid": .arrived, "succeeded": .arrived, "captured": .arrived,
        "completed": .arrived, "settled": .arrived, "refunded": .arrived,
        "failed": .failed, "canceled": .failed, "cancelled": .failed,
    ]

    /// - Parameter settings: the values of `--status`, such as `expired=failed`.
    init(_ settings: [String]) throws(CommandError) {
        for setting in settings {
            let parts = setting.split(separator: "=").map { String($0).asWord }
            guard parts.count == 2, let meaning = Meaning(rawValue: parts[1]) else {
                throw .misused("--status must be WORD=arrived or WORD=failed")
            }
            meanings[parts[0]] = meaning
        }
    }

    /// Nil if the word isn't known.
    subscript(word: String) -> Meaning? { meanings[word] }
}

/// A row whose money may or may not have moved.
struct UnknownStatus {
    /// The id of the charge or of its refund.
    let row: String
    let word: String
    var isOfDispute = false

    var advice: String {
        let options = [StatusWords.Meaning.arrived, .failed].map {
            "`--status \(shellLine([word]))=\($0.rawValue)`"
        }
        if isOfDispute {
            return "The dispute's status \"\(word)\" of \(row) isn't known. If such a dispute is "
                + "open or won, add \(options[0]) to the command. Only if it is lost for good, add "
                + options[1]
        }
        return "The status \"\(word)\" of \(row) isn't known. If such a row's money has moved, add "
            + "\(options[0]) to the command. Otherwise add \(options[1])"
    }
}
