import PaymentProviders
import Testing

struct WebHeadersTests {
    @Test func headerNamesAreCaseInsensitive() {
        var headers: WebHeaders = ["Content-Type": "a", "Authorization": "b"]
        #expect(headers["content-type"] == "a")
        headers["CONTENT-TYPE"] = "c"
        #expect(headers.fields.map(\.name) == ["authorization", "content-type"])
        headers["content-type"] = nil
        #expect(headers == ["authorization": "b"])
    }
}
