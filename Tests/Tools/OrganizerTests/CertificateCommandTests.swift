import Foundation
import HTTPProtocol
import TestSupport
import Testing

@testable import Organizer

/// `holdfast certificate check` against files and answers that somebody has changed.
struct CertificateCommandTests {
    /// The first order is `ord_a`.
    private static let answer = """
        holdfast_certificate 1
        certificate_id cert_1
        event_id evt_1
        issued_at 2027-01-02T10:00:00.000Z
        sale ended
        seats 20
        still_held 0
        opened_at 2027-01-01T10:00:00.000Z
        opening_on_sale 15
        opening_allotted 1
        opening_blocked 3
        opening_taken 1
        later_withdrawn 0
        later_released 2

        order buyer seats received limit way turn serving
        7067e28fbb10105a2608dcc43bfad1438459c2c3cb114d851b30a29782c7070c ann 3 0 4 turn 1 2
        b2 bob 2 0 4 turn 2 2
        c3 ann 1 0 2 presale - -
        d4 ann 2 2 2 exchange - -
        e5 box 6 0 none seller - -

        """

    private func file(of answer: String) throws -> String { try SaleCertificate(text: answer).file }

    private func check(_ file: String, against answer: String, _ more: String...) throws -> Int32 {
        let shell = try Shell { request in
            request.path.hasPrefix("/events/evt_1/certificates/cert_1")
                ? .json(.ok, answer) : .json(.notFound, "{}")
        }
        let path = "\(shell.directory.path)/certificate"
        try file.write(toFile: path, atomically: false, encoding: .utf8)
        defer { #expect(shell.requests.count <= (more.contains("--offline") ? 0 : 1)) }
        return try shell.type(["certificate", "check", path] + more)
    }

    @Test func validCertificatePasses() throws {
        let file = try file(of: Self.answer)
        #expect(file.contains("\n\norders 5\nbuyers 3\nsold 14\nsold_by_open 0\nsold_by_turn 5\n"))
        #expect(file.contains("sold_by_seller 6\n") && file.contains("sold_with_limit_2 3\n"))
        // Computed with Python's hashlib.
        let digest = "8df7c9173e06c06c5ccb3429406d79b208d1beb0f329273e70dfae4b06ab5520"
        #expect(file.contains("digest \(digest)\n"))
        #expect(try check(file, against: Self.answer) == 0)
        #expect(try check(file.replacing("\n", with: "\r\n"), against: Self.answer) == 0)
        #expect(try check(file, against: "", "--offline", "--order", "ord_a") == 0)
        #expect(try check(file, against: "", "--offline", "--order", "ord_b") == 1)
    }

    private static let changes = [
        ("b2 bob 2", "b2 bob 1"), ("b2 bob 2 0 4 turn 2 2\n", ""),
        ("e5 box", "f6 cem 1 0 4 open - -\ne5 box"), ("none seller", "none open"),
        ("15\nopening_allotted 1\nopening_blocked 3", "18\nopening_allotted 1\nopening_blocked 0"),
        ("later_released 2", "later_released 0"), ("cert_1", "cert_2"),
    ]

    @Test(arguments: changes + [("sold_by_seller 6", "sold_by_seller 0"), ("\nsold 14", "")])
    func changedCertificateFailsOffline(_ original: String, _ other: String) throws {
        let changed = try file(of: Self.answer).replacing(original, with: other)
        #expect(try check(changed, against: Self.answer, "--offline") == 1)
    }

    @Test(arguments: changes)
    func aForgeryWithNewTotalsDiffersFromTheAnswer(_ original: String, _ other: String) throws {
        let changed = Self.answer.replacing(original, with: other)
        #expect(try check(try file(of: changed), against: Self.answer, "--offline") == 0)
        #expect(try check(try file(of: changed), against: Self.answer) == 1)
        #expect(try check(try file(of: Self.answer), against: changed) == 1)
    }

    @Test(arguments: [
        ("ann 1 0 2", "ann 2 0 2", "limits"), ("ann 2 2 2", "ann 2 1 2", "limits"),
        ("turn 2 2", "turn 3 2", "turns"), ("turn 2 2", "turn 1 2", "turns"),
        ("turn 2 2", "turn 0 2", "turns"), ("box 6", "box 13", "orders"), ("c3", "b2", "orders"),
        ("opening_blocked 3", "opening_blocked 2", "opening"),
    ])
    func aBrokenRuleIsFoundAlthoughTheClusterAgrees(
        _ original: String, _ other: String, _ rule: String
    ) throws {
        let answer = Self.answer.replacing(original, with: other)
        let faults = try SaleCertificate(text: answer).findings.filter { !$0.isSound }
        #expect(faults.map(\.name) == [rule])
        #expect(try check(try file(of: answer), against: answer) == 1)
    }

    @Test func malformedCertificateFilesAreRefused() throws {
        let sound = try file(of: Self.answer)
        for file in [
            "", Self.answer, String(sound.dropLast(9)), sound.replacing("box 6", with: "box -6"),
            sound.replacing("certificate 1", with: "certificate 2"),
        ] {
            #expect(try check(file, against: Self.answer) == 1)
        }
    }
}
