import CommandSupport
import Primitives
import SeatingPlans
import Testing

@testable import Organizer

/// Amounts and times as people write them.
struct MoneyTests {
    @Test(
        arguments: [
            ("EUR", "45", 4_500), ("eur", "45.00", 4_500), ("EUR", "45,5", 4_550),
            ("EUR", "0.07", 7), ("JPY", "4500", 4_500), ("KWD", "1.250", 1_250),
            ("EUR", "10000000000", 1_000_000_000_000), ("CLF", "1.0005", 10_005),
        ])
    func anAmountIsReadExactly(_ code: String, _ text: String, _ amount: Int64) throws {
        #expect(try Currency(code).minorUnits(of: text) == amount)
    }

    /// 1,200 is twelve hundred in some countries, and little more than one in others.
    @Test(
        arguments: [
            ("EUR", "1,200"), ("EUR", "1.200"), ("KWD", "1,200"), ("EUR", "4.505"), ("JPY", "45.0"),
            ("EUR", "€45"), ("EUR", "-1"), ("EUR", ""), ("EUR", "."), ("EUR", ".5"),
            ("EUR", "1.2.3"),
            ("EUR", "10000000000.01"), ("EUR", "99999999999999999999"), ("EUR", "1e2"),
        ])
    func invalidAmountIsRefused(_ code: String, _ text: String) {
        #expect(throws: CommandError.self) { try Currency(code).minorUnits(of: text) }
    }

    @Test(
        arguments: [
            ("EUR", "45,00", 4_500), ("EUR", "1,090.00", 109_000), ("EUR", "1.090,00", 109_000),
            ("EUR", "1,200,300", 120_030_000), ("EUR", "1,234,567.8", 123_456_780),
            ("JPY", "4,500", 4_500), ("JPY", "1.234.567", 1_234_567),
            ("KWD", "1,200.500", 1_200_500), ("EUR", "45,- €", 4_500), ("EUR", "-€45", -4_500),
            ("EUR", "(45.00)", -4_500), ("EUR", "45.00-", -4_500),
        ])
    func amountsInTablesMayHaveThousandsSeparators(_ code: String, _ text: String, _ amount: Int64)
    {
        #expect(Currency(code).amount(inCell: text) == amount)
    }

    @Test(
        arguments: [
            ("EUR", "1,200"), ("KWD", "1,200"), ("EUR", "1,20,300"), ("EUR", "1,090.00.00"),
            ("EUR", "1,200.500"), ("JPY", "45.00"), ("JPY", "4,500.00"), ("EUR", "1090,000.00"),
            ("EUR", ""), ("JPY", ""), ("EUR", ",,"), ("EUR", "--45,00"), ("EUR", "45-50"),
            ("EUR", "$45"),
        ])
    func anAmbiguousAmountOfATableIsRefused(_ code: String, _ text: String) {
        #expect(Currency(code).amount(inCell: text) == nil)
    }

    @Test func amountsAreWrittenAsTheyAreRead() {
        #expect(Currency("EUR").text(4_505) == "45.05")
        #expect(Currency("EUR").text(7) == "0.07")
        #expect(Currency("EUR").text(-7) == "-0.07")
        #expect(Currency("JPY").text(7) == "7")
        #expect(Currency("KWD").text(1_250) == "1.250")
    }

    @Test(
        arguments: [
            "2027-01-16T19:30+01:00", "2027-01-16 18:30Z", "2027-01-16T18:30:00Z",
            "2027-01-16T18:30:00.000Z",
        ])
    func secondsOfATimeMayBeOmitted(_ text: String) throws {
        #expect(try moment(text, "--starts") == "2027-01-16T18:30:00.000Z")
    }

    @Test(
        arguments: [
            ("2027-01-16T19:30", "has no time zone"), ("2027-01-16", "is not a time"),
            ("16.01.2027 19:30", "is not a time"), ("", "is not a time"),
        ])
    func aTimeNeedsItsZone(_ text: String, _ reason: String) {
        let error = #expect(throws: CommandError.self) { try moment(text, "--starts") }
        #expect(error?.reason.contains(reason) == true)
    }
}
