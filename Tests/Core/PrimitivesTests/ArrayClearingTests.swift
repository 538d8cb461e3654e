import Primitives
import Testing

@Test func aClearedArrayIsEmptyAndKeepsItsCapacity() {
    var array = Array(0..<100)
    let capacity = array.capacity
    for _ in 0..<2 {
        array.clear()
        #expect(array.isEmpty && array.capacity == capacity)
    }
}
