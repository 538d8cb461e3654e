import Foundation
import FoundationNetworking
import ProviderStandIns
import SystemIO
import TestSupport
import Testing

/// The program, from its command line to its exit.
struct StandInProgramTests {
    let directory: TemporaryDirectory
    let flags: [String]

    init() throws {
        directory = try TemporaryDirectory()
        flags = [
            "--listen", "127.0.0.1:0", "--dir", directory.file("stand-in"),
            "--key-file", try directory.write("key", "rzp_test_1:secret\n"),
            "--webhook-secret-file", try directory.write("hook", "new\nformer\n"),
        ]
    }

    private func post(_ path: String, _ body: String, at address: String) async throws -> String {
        let url = try #require(URL(string: "http://\(address)\(path)"))
        var request = URLRequest(url: url)
        request.httpMethod = body.isEmpty ? "GET" : "POST"
        request.httpBody = body.isEmpty ? nil : Data(body.utf8)
        let key = Data("rzp_test_1:secret".utf8).base64EncodedString()
        request.setValue("Basic \(key)", forHTTPHeaderField: "Authorization")
        let (data, _) = try await URLSession.shared.data(for: request)
        return String(decoding: data, as: UTF8.self)
    }

    @Test func theStandInKeepsItsStateAfterAKill() async throws {
        let first = try StandInProcess(["razorpay"] + flags)
        let body = #"{"amount":45000,"currency":"INR","receipt":"pay_1"}"#
        let made = try await post("/v1/orders", body, at: try first.address())
        #expect(made.contains(#""receipt":"pay_1""#))
        first.kill()
        let second = try StandInProcess(["razorpay"] + flags)
        let found = try await post("/v1/orders?receipt=pay_1", "", at: try second.address())
        #expect(found.contains(made))
    }

    @Test func theSignCommandSignsAsTheProvidersDo() throws {
        let hook = Array(flags.suffix(2))
        let stripe = try StandInProcess.run(["sign", "stripe", "--time", "5"] + hook, input: "{}")
        #expect(stripe.exitCode == 0)
        #expect(stripe.output.hasPrefix("t=5,v1="))
        #expect(stripe.output.split(separator: ",").count == 3)
        let razorpay = try StandInProcess.run(["sign", "razorpay"] + hook, input: "{}")
        #expect(
            razorpay.output == RazorpaySignature.header(
                Array("{}".utf8), secret: Array("new".utf8)) + "\n")
    }

    @Test func mistakesOnTheCommandLineAreExplained() throws {
        for arguments in [
            [], ["paypal"], ["stripe"], ["stripe", "--dir"], ["stripe", "--colour", "red"],
            ["stripe"] + flags + ["--dir", "x"], ["stripe"] + flags + ["--misbehave", "often"],
            ["razorpay"] + flags + ["--calls-per-second", "50"],
            ["stripe"] + flags + ["--webhook-url", "ftp://127.0.0.1/"], ["sign", "paypal"],
        ] {
            #expect(try StandInProcess.run(arguments).exitCode == 2, "\(arguments)")
        }
        #expect(try StandInProcess.run(["--help"]).output.contains("USAGE"))
    }
}
