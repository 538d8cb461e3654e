import HTTPProtocol
import Testing

@testable import API

private let part = ResponseBody<Int> { number, fields in fields.ifTrue("one", number == 1) }

private let whole = ResponseBody<[Int]>("Whole") { numbers, fields in
    fields.optional("first", numbers?.first)
    fields.always("text", "\"")
    fields.nullable("last", numbers?.last, part)
    fields.when(numbers?.count == 2) { $0.always("pair", numbers) }
    fields.list("parts", numbers, part)
}

@Test func responseBodyLeavesOutOrNullsMissingValues() {
    let text = { String(decoding: [UInt8].json(whole, $0), as: UTF8.self) }
    #expect(text([]) == #"{"text":"\"","last":null,"parts":[]}"#)
    #expect(
        text([1, 2]) == #"{"first":1,"text":"\"","last":{},"pair":[1,2],"parts":[{"one":true},{}]}"#
    )
}

@Test func responseBodyDescribesConditionalFieldsAsOptional() {
    let inner = Schema.object([.optional("one", .flag)])
    let expected = Schema.object([
        .optional("first", .count), .always("text", .string), .always("last", inner.orNull),
        .optional("pair", .list(of: .count)), .always("parts", .list(of: inner)),
    ])
    #expect(whole.answer == expected)
}
