import API
import SeatingPlans
import Testing

/// Files that are a request's body already.
struct VenueBodyTests {
    private let venue =
        #"{"name":"H","sections":[{"id":"S","name":"Stalls","color":"red","rows":[{"id":"A","#
        + #""seats":{"from":0,"to":5}},"#
        + #"{"id":"B","seats":["1",null,{"id":"2","accessible":true}]}]},"#
        + #"{"id":"","name":"Balcony","rows":[{"id":"Z","seats":["1"]}]},"#
        + #"{"id":"PIT","name":"Pit","standing":40}]}"#

    @Test func venueBodyIsPassedThrough() throws {
        #expect(try body(venue) == venue)
        let file = try PlanFile(Array(venue.utf8))
        #expect(file.format == .venue && file.plan.name == "H")
    }

    @Test func venueResponseIsAcceptedAsAFile() throws {
        let answer = venue.replacing(#"{"name":"H""#, with: #"{"venue_id":"ven_1","name":"H""#)
            .replacing(#"{"from":0,"to":5}"#, with: #"["0","1","2","3","4","5"]"#)
        #expect(try body(answer) == venue)
    }

    @Test(
        arguments: [
            (
                #""seats":{"from":0,"to":5}"#, #""seats":{"from":5,"to":0}"#,
                "rows[0].seats: must be"
            ),
            (
                #""seats":{"from":0,"to":5}"#, #""seats":{"from":0,"to":4000000000}"#,
                "at most 1000000"
            ),
            (
                #""seats":["1"]"#, #""seats":[true]"#,
                "sections[1].rows[0].seats[0]: must be a string"
            ),
            (
                #""seats":["1"]"#, #""seats":[null]"#,
                "sections[1].rows[0] \"Z\": the row has no seats"
            ),
            (#""color""#, #""colour""#, "\"colour\" is unknown; use \"color\""),
            (#""standing":40"#, #""standing":0"#, "must be from 1 to 1000000 places"),
            (#""standing":40"#, #""standing":"40""#, "must be a number of places"),
            (#""id":"B""#, #""id":"A""#, "the seat S-A-1 already appears in sections[0].rows[0]"),
            (#""id":"PIT""#, #""id":"S""#, "is the id of an earlier section"),
        ])
    func errorsThatTheAPIWouldRefuseAreNamed(_ right: String, _ wrong: String, _ reason: String) {
        let errors = errorMessages(venue.replacing(right, with: wrong))
        #expect(errors.contains { $0.contains(reason) })
    }
}
