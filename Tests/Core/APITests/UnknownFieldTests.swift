import HTTPProtocol
import Inventory
import NodeCore
import Testing

@testable import API

extension Received {
    var warning: String { self["holdfast-warning"] ?? "" }
}

private let strict = ["handling=strict"]

@Suite struct UnknownFieldTests {
    @Test(arguments: [
        (OpenCall.cancel, "refund_reason", #""2 guests ill""#), (.cancel, "refund_id", "4711"),
        (.cancel, "full_refund", "true"), (.cancel, "cancellation_fee", "0"),
        (.cancel, "amount", "9000"), (.event, "published", "true"), (.event, "draft", "false"),
        (.event, "status", #""published""#), (.event, "end_time", #""22:00""#),
        (.venue, "timezone", #""Europe/Berlin""#), (.hold, "holder_name", #""Ann""#),
        (.hold, "amount", "9000"), (.hold, "meta_data", "{}"), (.hold, "ticket", "null"),
        (.hold, "expires_in", "600"), (.holdChange, "amount", "{}"), (.commit, "token", "1"),
        (.event, "stage", #""Off Broadway""#), (.event, "craft", "true"),
        (.event, "publisher", #""no""#), (.cancel, "refund_to", "12"),
        (.cancel, "fee_included", "true"),
        (.event, "offSaleAt", "1"), (.eventChange, "draft", "true"), (.queue, "values", "1"),
        (.key, "note", #""till 3""#),
    ])
    func aShopsOwnFieldIsIgnoredUnlessStrict(
        _ call: OpenCall, _ name: String, _ value: String
    ) throws {
        let field = "\"\(name)\":\(value)"
        let answer = try call.answer(field)
        #expect(answer.status == 200, "\(answer.body)")
        #expect(answer.warning.contains("field \"\(name)\""))
        let refusal = try call.answer(field, prefer: strict)
        #expect(refusal.status == 400 && refusal.code == "invalid_field")
        #expect(refusal.blamed == [name])
    }

    @Test(arguments: [
        (OpenCall.hold, "holder", "5"), (.hold, "holder", #"{"email":"none"}"#),
        (.hold, "reference", "{}"), (.hold, "reference", #""a\u0000""#), (.hold, "tickets", "2"),
        (.hold, "tickets", #"{"adult":"2"}"#), (.hold, "tickets", #"["adult"]"#),
        (.hold, "metadata", #"{"cart":{"id":1}}"#), (.hold, "metadata", #""text""#),
        (.holdChange, "amounts", "[1]"), (.commit, "holder", "true"),
        (.orderChange, "metadata", "1"), (.venue, "time_zone", #""+01:00""#),
        (.event, "ends_at", #""22:00""#), (.event, "off_sale_at", "0"),
        (.event, "listed", #""yes""#), (.event, "ticket_types", #"["adult"]"#),
        (.eventChange, "ticket_types", #"[{"id":"a b","name":"A"}]"#), (.queue, "rejoin", "null"),
        (.queue, "value", "1"), (.queue, "beacon", #"{"url":"x"}"#),
        (.cancel, "refund", #""card""#),
    ])
    func aValueThatDoesNotFitAnAddedFieldIsIgnored(
        _ call: OpenCall, _ name: String, _ value: String
    ) throws {
        let field = "\"\(name)\":\(value)"
        let answer = try call.answer(field)
        #expect(answer.status == 200, "\(answer.body)")
        #expect(answer.warning.hasPrefix("ignored field \"\(name)\"; \(name)"))
        let refusal = try call.answer(field, prefer: strict)
        #expect([400, 422].contains(refusal.status))
        #expect(refusal.blamed.first?.hasPrefix(name) == true)
    }

    @Test func anIgnoredValueLeavesNothingBehind() throws {
        let more = #""holder":{"name":"Ann","email":5},"tickets":{"a":"b"},"reference":"r""#
        guard case .submit(.write(.hold(let hold))) = try OpenCall.hold.decode(more).1 else {
            throw UnreadableResponse()
        }
        #expect(hold.annotations == Annotations(reference: "r"))
        #expect(hold.options == nil)
    }

    @Test func changeWithOnlyAnInvalidValueIsRefusedForThatValue() throws {
        let call = OpenCall(method: "PATCH", path: OpenCall.holdChange.path)
        #expect(try call.answer(#""holder":{"email":"none"}"#).blamed == ["holder.email"])
    }

    @Test func malformedJSONInAnAddedFieldIsRefused() throws {
        #expect(try OpenCall.hold.answer(#""holder":[1,]"#).code == "malformed_request")
    }

    @Test(arguments: [
        (OpenCall.hold, #""ttl":5"#, #"unknown field "ttl"; did you mean "ttl_seconds"?"#),
        (.hold, #""a":1,"b":2,"a":3"#, #"unknown field "a", unknown field "b""#),
        (.venue, #""timezone":"UTC""#, #"unknown field "timezone"; did you mean "time_zone"?"#),
        (
            .noSeats, #""pick":{"quantity":2,"max_price":9}"#,
            #"unknown field "pick.max_price"; did you mean "price_max"?"#
        ),
        (
            .wish, #""pick":{"quantity":2,"priceMax":9}"#,
            #"unknown field "pick.priceMax"; did you mean "price_max"?"#
        ),
        (
            .hold, #""holder":{"e_mail":"x"}"#,
            #"unknown field "holder.e_mail"; did you mean "email"?"#
        ),
        (
            .hold, #""a\r\nSet-Cookie: \"\\é😀\u007f":1"#,
            #"unknown field "a\u000d\u000aSet-Cookie: \"\\\u00e9\ud83d\ude00\u007f""#
        ),
        (.hold, #""ttl_seconds":5"#, ""),
    ])
    func warningNamesTheUnknownFields(_ call: OpenCall, _ fields: String, _ warning: String) throws
    {
        #expect(try call.answer(fields).warning == warning)
    }

    @Test func aFieldOfEveryRowIsNamedOnce() throws {
        let rows = (1...3).map { #"{"id":"\#($0)","x":1,"seats":{"from":1,"to":2,"step":1}}"# }
        let sections =
            #""sections":[{"id":"P","name":"P","rows":[\#(rows.joined(separator: ","))]}]"#
        let call = OpenCall(method: "POST", path: "/venues", fields: #""name":"N","#)
        let paths = ["sections[0].rows[0].x", "sections[0].rows[0].seats.step"]
        #expect(
            try call.answer(sections).warning
                == paths.map { "unknown field \"\($0)\"" }.joined(separator: ", "))
        #expect(try call.answer(sections, prefer: strict).blamed == paths)
    }

    @Test(arguments: [1, 500])
    func unknownFieldWarningIsShort(nameLength: Int) throws {
        let name = String(repeating: "é", count: nameLength)
        let fields = (1...100).map { "\"\($0)\(name)\":1" }.joined(separator: ",")
        let warning = try OpenCall.hold.answer(fields).warning
        #expect(warning.hasPrefix(#"unknown field "1\u00e9"#) && warning.hasSuffix(", and more"))
        #expect(warning.utf8.count <= 2_048)
    }

    @Test func aRefusalHasTheWarningToo() throws {
        let refusal = try OpenCall.noSeats.answer(#""seats":["P-A-1"]"#)
        #expect(refusal.blamed == ["seat_ids"])
        #expect(refusal.warning == #"unknown field "seats"; did you mean "seat_ids"?"#)
    }

    @Test(arguments: [
        (["HANDLING = \"strict\""], true), (["wait=5, handling=strict; a=b"], true),
        (["respond-async", "handling=strict"], true), (["handling=lenient"], false),
        (["handling=lenient, handling=strict"], false), (["a; handling=strict"], false),
        ([#"a="b\", handling=strict,""#], false), (["handling"], false), ([""], false),
    ])
    func preferIsReadAsRFC7240Says(_ lines: [String], _ isStrict: Bool) throws {
        #expect(try OpenCall.hold.answer(#""x":1"#, prefer: lines).status == (isStrict ? 400 : 200))
    }

    @Test(arguments: [
        #""draft":true"#, #""isDraft":1"#, #""published":false"#, #""is_public":"no""#,
        #""hidden":true"#, #""visibility":"private""#, #""state":"Draft""#, #""status":"draft""#,
        #""status":"cancelled""#, #""listed":"false""#, #""listed":0"#, #""paused":true"#,
        #""Status":"paused""#, #""lisetd":false"#, #""on_sale":false"#,
        #""draft":true,"listed":false"#,
    ])
    func eventMeantAsADraftIsNotPublished(_ fields: String) throws {
        #expect(try OpenCall.event.answer(fields).status == 400)
    }

    @Test(arguments: [
        #""draft":true,"status":"paused""#, #""published":false,"listed":false"#,
        #""status":"confirmed""#, #""state":"NY""#, #""private_note":true"#, #""hidden":null"#,
        #""visibility":"public""#, #""published_at":"2026-01-01""#, #""status":1"#,
    ])
    func eventIsCreatedIfNoIgnoredFieldMeansDraft(_ fields: String) throws {
        #expect(try OpenCall.event.answer(fields).status == 200)
    }

    @Test(arguments: ["org", "organisation", "tenantId", "expires_in", "ttl", "scopes", "event_id"])
    func keyWithAnUnknownRestrictionIsRefused(_ name: String) throws {
        #expect(try OpenCall.key.answer("\"\(name)\":\"x\"").blamed == [name])
    }
}
