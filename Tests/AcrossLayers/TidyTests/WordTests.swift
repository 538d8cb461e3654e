import Testing

/// Each of these names would give a word of the glossary a second meaning.
@Test func namesUseWordsAsTheGlossaryDoes() {
    let names = [
        "isReservation", "MailFollower", "BackupFollower", "WebhookFollower", "ReadTurns",
        "PerTurn", "WriteLedger", "ProviderLedger", "hasRoom", "makeRoom", "noRoom",
    ]
    let files = Tree.swift.filter { $0.path.hasPrefix("Sources/") }
    expectNone(files.flatMap { $0.findings(of: names, "see the glossary") })
}
