import Testing

/// Tables whose meaning depends on a column's name, or on one that is ignored.
struct ColumnMeaningTests {
    @Test(arguments: [
        "Level,Section,Row,Seat\nStalls,Centre,A,1-4\nBalcony,Centre,A,5-8",
        "Level,Section,Row,Seat\nStalls,Centre,A,1\nBalcony,Centre,B,1",
        "Wing,Section,Row,Seat\nEast,Centre,A,1\nEast,Centre,A,2\nWest,Centre,A,3\nWest,Centre,A,4",
    ])
    func ignoredColumnThatSeparatesSeatsIsRefused(table: String) {
        let errors = errorMessages(table)
        #expect(errors.count == 1 && errors.allSatisfy { $0.contains(table.prefix(4)) })
    }

    @Test(arguments: [
        "Level,Section,Row,Seat\nStalls,Centre,A,1-4\nBalcony,Left,A,1-4",
        "Price,Remark,Cena,Fee,Section,Row,Seat\nhigh,x,a,45,S,A,1-4\nlow,y,b,30,S,A,5-8",
        "Key,Section,Row,Seat\na1,S,A,1\na2,S,A,2\na3,S,A,3",
        "section,row,seat_number\nGold,1,1\nSilver,1,2\nSilver,1,3\nBronze,1,15",
        "Section,Row,Seat\nGold,1,1\nSilver,1,2\nSilver,1,3\nSilver,1,4\nBronze,1,5",
    ])
    func tableIsRead(table: String) { #expect(errorMessages(table) == []) }
}
