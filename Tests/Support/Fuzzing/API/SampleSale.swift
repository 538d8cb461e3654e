import HTTPProtocol
import Inventory
import Primitives

/// A valid request from which others are generated.
struct Sample: Sendable {
    let call: DeclaredCall
    var request: JSONValue
    let slots: [Slot]
    /// Cursors and tags from its answer, which a client may send back.
    var tokens: [String] = []
}

/// A small sale in which every feature has something to show, and a sample of each call. Calls
/// that `SampleSale+Script` doesn't mention get samples from their declarations.
struct SampleSale: Sendable {
    static let shared: SampleSale = {
        do { return try SampleSale() } catch { invariantFailure("no sample sale: \(error)") }
    }()

    private(set) var samples: [Sample] = []
    /// Ids and secrets under the script's names for them, oldest first.
    private var known: [(name: String, text: String)] = []
    private let calls: [DeclaredCall]
    private var state: SoleNode.State
    private var now: Instant

    /// A node with this sale.
    func stage() throws -> NodeStage { try NodeStage(state, at: now) }

    private init() throws {
        let stage = try NodeStage(Inventory(shardCount: 2))
        let request = "GET /openapi.json HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"
        calls = DeclaredCall.all(in: try JSONValue(parsing: stage.send(Array(request.utf8)).body))
        state = stage.node.state
        now = stage.now
        for line in Self.script { try play(line, on: stage) }
        stage.pass(.seconds(1))
        state = stage.node.state
        now = stage.now
        for line in Self.furtherSamples { samples.append(try sample(line)) }
        samples += calls.flatMap(declaredSamples)
        for index in samples.indices where samples[index].call.method == "GET" {
            // Pages of one element, so that their answers have a cursor.
            if let limit = samples[index].slots.first(where: { $0.name == "query.limit" }) {
                samples[index].request[limit.steps] = .integer(1)
            }
            samples[index].tokens = try tokens(of: samples[index], on: stage)
        }
    }

    /// One request of the script: `CALL PATH_PART… [BODY] [-> NAME=FIELD…]`. `$NAME` stands for a
    /// field of an earlier answer, and the path part `as:$NAME` for the caller's key, or
    /// `as:nobody` for none.
    private mutating func play(_ line: String, on stage: NodeStage) throws {
        guard line != "wait" else { return stage.pass(.seconds(90)) }
        let sample = try sample(line)
        samples.append(sample)
        let answer = try stage.send(
            sample.call.bytes(of: sample.request, number: samples.count, at: stage.now.wall))
        let text = String(decoding: answer.body, as: UTF8.self)
        try require(answer.status / 100 == 2, "\(line) works: \(answer.status) \(text)")
        for binding in line.split(separator: " ").drop(while: { $0 != "->" }).dropFirst() {
            let sides = binding.split(separator: "=").map(String.init)
            let found = try JSONValue(parsing: answer.body).firstText(named: sides[1])
            known.append((sides[0], try require(found, "\(text) has \(sides[1])")))
        }
    }

    private func sample(_ line: String) throws -> Sample {
        let text = line.split(separator: "$").enumerated().map { index, part in
            let name = part.prefix { $0.isLetter }
            guard index > 0, let value = known.first(where: { $0.name == name }) else {
                return String(part)
            }
            return value.text + part.dropFirst(name.count)
        }.joined()
        var arguments = text.prefix { $0 != "{" }.split(whereSeparator: \.isWhitespace)
            .prefix { $0 != "->" }.map(String.init)[...]
        let name = arguments.popFirst()
        let call = try require(calls.first { $0.name == name }, "there is a call for \(line)")
        var request = valid(call.schema)
        if let key = arguments.last, key.hasPrefix("as:") {
            arguments.removeLast()
            request[[.field("header"), .field("Authorization")]] =
                key == "as:nobody" ? .null : .string("Bearer \(key.dropFirst(3))")
        }
        if let pair = arguments.last?.split(separator: "="), pair.count == 2 {
            arguments.removeLast()
            request[[.field("query"), .field(String(pair[0]))]] = .string(String(pair[1]))
        }
        for (part, argument) in zip(request["path"]?.members ?? [], arguments) {
            request[[.field("path"), .field(part.key)]] = .string(argument)
        }
        if let start = text.firstIndex(of: "{"), let end = text.lastIndex(of: "}") {
            request[[.field("body")]] = try JSONValue(parsing: Array(text[start...end].utf8))
        }
        return sample(call, request)
    }

    private func sample(_ call: DeclaredCall, _ request: JSONValue) -> Sample {
        var request = request
        // `DeclaredCall.bytes` signs the body.
        request[[.field("header"), .field("Stripe-Signature")]] = nil
        return Sample(call: call, request: request, slots: Slot.all(of: call.schema, request))
    }

    private func declaredSamples(of call: DeclaredCall) -> [Sample] {
        guard !samples.contains(where: { $0.call.name == call.name }) else { return [] }
        var request = valid(call.schema)
        guard !call.exampleBodies.isEmpty else { return [sample(call, request)] }
        return call.exampleBodies.map { body in
            request[[.field("body")]] = body
            return sample(call, request)
        }
    }

    private func tokens(of sample: Sample, on stage: NodeStage) throws -> [String] {
        let answer = try stage.send(
            sample.call.bytes(of: sample.request, number: 1, at: stage.now.wall))
        let fields = (try? JSONValue(parsing: answer.body))?.members ?? []
        let streamIDs = String(decoding: answer.body, as: UTF8.self).split(separator: "\n")
            .filter { $0.hasPrefix("id: ") }.map { String($0.dropFirst(4)) }
        return fields.filter { $0.key.hasPrefix("next") }.compactMap(\.value.text)
            + [answer.head?.fields.text("etag")].compactMap(\.self) + streamIDs.prefix(1)
    }

    /// The sale's ids of the kind that a schema asks for.
    func ids(for schema: JSONValue) -> [String] {
        let prefix = schema["pattern"]?.text?.dropFirst().prefix { $0 != "[" } ?? ""
        return prefix.hasSuffix("_") ? known.map(\.text).filter { $0.hasPrefix(prefix) } : []
    }

    /// The simplest value that a schema allows.
    func valid(_ schema: JSONValue) -> JSONValue {
        if let id = ids(for: schema).first { return .string(id) }
        if let given = schema["examples"]?[0] ?? schema["enum"]?[0] { return given }
        if let form = schema["oneOf"]?[0] { return valid(form) }
        switch schema["type"]?.text ?? schema["type"]?[0]?.text {
        case "string"?: return .string("x~")
        case "integer"?, "number"?: return .integer(max(1, schema["minimum"]?.integer ?? 1))
        case "boolean"?: return .boolean(true)
        case "array"?:
            let count = Int(max(1, schema["minItems"]?.integer ?? 1))
            return .array(Array(repeating: valid(schema["items"] ?? .null), count: count))
        default:
            let required = schema["required"]?.elements ?? []
            let fields = schema["properties"]?.members.filter { required.contains(.string($0.key)) }
            return .object((fields ?? []).map { JSONValue.Member($0.key, valid($0.value)) })
        }
    }
}

extension JSONValue {
    fileprivate func firstText(named name: String) -> String? {
        self[name]?.text
            ?? (members.map(\.value) + elements).lazy.compactMap { $0.firstText(named: name) }.first
    }
}
