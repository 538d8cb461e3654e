import Foundation
import HTTPProtocol
import Testing

@testable import API

// Checks that the texts in descriptions.txt and the OpenAPI description cover each other.

private func manualsTexts() throws -> Descriptions {
    let file = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../../Sources/Documentation/Reference/API/descriptions.txt")
    return Descriptions(parsing: Array(try Data(contentsOf: file.standardized)))
}

/// The description of a cluster with several groups, because only that has every kind of refusal.
private func document(_ texts: Descriptions) throws -> JSONValue {
    var configuration = Client.configuration
    configuration.groupCount = 2
    return try Description(configuration, texts).document
}

extension JSONValue {
    /// The members of an object, or the elements of a list under their `name`.
    fileprivate var children: [Member] {
        if case .object(let members) = self { return members }
        return (elements ?? []).map { Member($0["name"]?.text ?? "", $0) }
    }

    /// The paths of all parts below this value that need a description and have none.
    fileprivate func undescribed(at path: String) -> [String] {
        let lists = ["tags", "schemas", "properties", "parameters", "responses", "headers"]
        return children.flatMap { child -> [String] in
            let path = "\(path)/\(child.key)"
            var parts = lists.contains(child.key) ? child.value.children : []
            if child.key == "requestBody" { parts = [Member("", child.value)] }
            // A response's headers only refer to those in `components`.
            if child.key == "headers" { parts.removeAll { $0.value["$ref"] != nil } }
            // An operation's own tags are only names.
            let bare = parts.filter { $0.value.text == nil && $0.value["description"] == nil }
            return bare.map { "\(path)/\($0.key)" } + child.value.undescribed(at: path)
        }
    }
}

@Test func everyPartOfTheAPIHasADescription() throws {
    let texts = try manualsTexts()
    let document = try document(texts)
    #expect(document.undescribed(at: "") == [])
    // Without a text, these would still name their roles and their codes.
    #expect(Endpoint.allCases.filter { texts["\($0)"] == nil } == [])
    let codes = Route.all.flatMap { $0.problems(Client.configuration) }.map(\.code.rawValue)
    #expect(Set(codes).filter { texts["problems.\($0)"] == nil } == [])
    let webhooks = try #require(document["webhooks"]).children
    #expect(webhooks.filter { $0.value["post"]?["description"] == nil }.map(\.key) == [])
}

@Test func fieldsWithoutATextAreNoticed() throws {
    var texts = try manualsTexts()
    texts.texts["SeatHistory.data.at"] = nil
    #expect(
        try document(texts).undescribed(at: "")
            == ["/components/schemas/SeatHistory/properties/data/items/properties/at"])
}

@Test func everyTextDescribesSomething() throws {
    var markers = try manualsTexts()
    for key in markers.texts.keys { markers.texts[key] = "«\(key)«" }
    var bytes: [UInt8] = []
    try document(markers).appendJSON(to: &bytes)
    let used = String(decoding: bytes, as: UTF8.self).components(separatedBy: "«")
    #expect(Set(markers.texts.keys).subtracting(used).sorted() == [])
}

/// A key that occurs twice has both texts without a space between them.
@Test func everyTextIsWholeSentences() throws {
    let broken = try manualsTexts().texts.filter { _, text in
        !text.hasSuffix(".") || text.contains(/[a-z`]\.[A-Z]/)
            || text.count(where: { $0 == "`" }) % 2 == 1
    }
    #expect(broken.keys.sorted() == [])
}

@Test func textsHaveSeveralOwnersLinesAndParagraphs() {
    let file = "# Note\n[A B] One\n  two.\n\n  Three.\nid: Such as\n  `a: b`.\n\n[C]\nx.y: Z.\n"
    #expect(
        Descriptions(parsing: Array(file.utf8)).texts == [
            "A": "One two.\n\nThree.", "B": "One two.\n\nThree.", "A.id": "Such as `a: b`.",
            "B.id": "Such as `a: b`.", "C.x.y": "Z.",
        ])
}
