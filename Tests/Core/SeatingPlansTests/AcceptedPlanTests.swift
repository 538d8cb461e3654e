import SeatingPlans
import Testing

/// `POST /venues` takes an accepted plan, and keeps its names as they are.
struct AcceptedPlanTests {
    @Test func aRowWithOnlyAnAisleIsRefused() {
        #expect(
            errorMessages("Row,Seat\nA,1-2\nB,aisle").first?.contains("the row has no seats")
                == true)
        #expect(errorMessages("Row,Seat\nA,aisle\nA,1-2").isEmpty)
    }

    @Test func aNameThatAVenueWouldSpellDifferentlyIsRefused() {
        #expect(
            errorMessages("Section,Row,Seat\nS\u{2000}\u{FE0F},A,1-2").first?.contains(
                "invisible character") == true)
        #expect(errorMessages("Section,Row,Seat\n♿\u{FE0F} Süd,نیم\u{200C}طبقه,1-2").isEmpty)
    }

    @Test func spacesAfterASpreadsheetsApostropheAreNotPartOfAName() throws {
        #expect(try sections("Section,Row,Seat\n' S,A,1-2").hasPrefix(#"[{"id":"S","#))
    }
}
