import HTTPProtocol
import Inventory
import Primitives
import Testing

@testable import API

/// A client of group 1 of 3. The samples' ids are of group 0.
private func groupOne() -> Client {
    var client = Client()
    client.configuration.group = GroupID(1)
    client.configuration.groupCount = 3
    return client
}

/// A request that isn't admitted never reaches the core, so it changes nothing.
@Test(arguments: Endpoint.allCases)
func everyRouteRefusesAnotherGroupsCall(_ endpoint: Endpoint) throws {
    var client = groupOne()
    var target = sampleTarget(of: endpoint)
    if !target.contains(/^[^?]*_[0-9a-z]{29}/) {
        target += target.contains("?") ? "&group=0" : "?group=0"
    }
    for key in [Client.admin, "issued-by-group-0"] {
        client.key = key
        guard case .refused(let response) = try client.admit("\(endpoint.method.name)", target)
        else {
            Issue.record("\(target) was admitted")
            return
        }
        let refusal = try Client.receive(response)
        #expect(refusal.status == 421 && refusal.code == "wrong_group", "\(target)")
        #expect(refusal.document?["group"]?.integer == 0)
    }
}

@Test(arguments: [
    (
        "POST", "/events",
        #"{"name":"n","venue_id":"\#(Sample.venueText)","starts_at":"2031-01-01T10:00:00Z","#
            + #""currency":"EUR","prices":{"*":100}}"#
    ),
    ("POST", "/keys", #"{"name":"n","role":"door","event_id":"\#(Sample.eventText)"}"#),
    ("GET", "/shop?event_id=\(Sample.eventText)", ""),
    ("GET", "/seat-suggestions?quantity=1&event_ids=\(Sample.eventText)", ""),
])
func anotherGroupsIDOutsideThePathIsRefused(method: String, target: String, body: String) throws {
    var client = groupOne()
    let refusal = try client.refusal(method, target, headers: [("Idempotency-Key", "k")], body)
    #expect(refusal?.code == "wrong_group", "\(refusal?.body ?? "")")
}

@Test func anIDInThePathOverridesTheGroupParameter() throws {
    var client = groupOne()
    let own = EventID(group: GroupID(1), shard: ShardID(3), bits: 2)
    #expect(try client.refusal("GET", "/events/\(own.text)?group=0")?.status == nil)
    #expect(try client.refusal("GET", "/events/\(Sample.eventText)?group=1")?.status == 421)
}

@Test func aUsersNameIsNeverTakenForAnID() throws {
    var client = groupOne()
    #expect(try client.refusal("GET", "/users/\(Sample.eventText)/orders")?.status == nil)
}

@Test(
    arguments: [("1", nil), ("2", 421), ("3", 404), ("256", 400), ("x", 400)] as [(String, Int?)])
func theGroupParameterMustNameThisGroup(number: String, status: Int?) throws {
    var client = groupOne()
    #expect(try client.refusal("GET", "/events?group=\(number)")?.status == status)
}

@Test func anErasureMustNameItsGroup() throws {
    var client = groupOne()
    let method = "\(Endpoint.erasePersonalData.method.name)"
    let target = sampleTarget(of: .erasePersonalData)
    #expect(try client.refusal(method, target)?.blamed == ["group"])
    #expect(try client.refusal(method, target + "?group=1")?.status == nil)
}

@Test func theListOfGroupsNeedsNoKey() throws {
    var client = groupOne()
    client.key = nil
    #expect(try client.refusal("GET", "/groups")?.body == #"{"groups":[0,1,2],"group":1}"#)
}

@Test func aFeedCursorIsValidOnlyInItsOwnGroup() {
    for writer in 0...2 as ClosedRange<UInt8> {
        let text = FeedCursor.text(Sample.feedPlace, in: GroupID(writer))
        for reader in 0...2 as ClosedRange<UInt8> {
            #expect((FeedCursor.position(text, in: GroupID(reader)) != nil) == (reader == writer))
        }
    }
}
