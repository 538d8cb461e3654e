import HTTPProtocol
import Testing

private func address(_ text: String) -> IPAddress? { IPAddress(utf8(text)[...]) }

@Suite struct IPAddressTests {
    @Test(
        arguments: [
            ("0.0.0.0", 0, 0xFFFF_0000_0000), ("192.0.2.1", 0, 0xFFFF_C000_0201),
            ("::ffff:192.0.2.1", 0, 0xFFFF_C000_0201), ("::", 0, 0), ("::1", 0, 1),
            ("2001:db8::1", 0x2001_0DB8_0000_0000, 1),
            ("2001:DB8:0:0:0:0:0:1", 0x2001_0DB8_0000_0000, 1),
            ("1:2:3:4:5:6:7:8", 0x1_0002_0003_0004, 0x5_0006_0007_0008),
            ("1:2:3:4:5:6:7::", 0x1_0002_0003_0004, 0x5_0006_0007_0000),
            ("fe80::1.2.3.4", 0xFE80_0000_0000_0000, 0x0102_0304),
        ] as [(String, UInt64, UInt64)])
    func validAddressesAreParsed(_ text: String, high: UInt64, low: UInt64) {
        #expect(address(text) == IPAddress(high: high, low: low))
    }

    @Test(
        arguments: [
            "", "1", "1.2.3", "1.2.3.4.5", "1.2.3.256", "01.2.3.4", "1.2.3.4 ", "1.2.3.-4",
            "+1.2.3.4",
            ":", ":::", "1::2::3", "1:2:3:4:5:6:7", "1:2:3:4:5:6:7:8:9", "1:2:3:4:5:6:7:8::",
            "12345::",
            "g::", "::1%eth0", "[::1]", "1.2.3.4::", ":1:2:3:4:5:6:7", "+1::", "localhost",
        ])
    func invalidAddressesAreRefused(_ text: String) {
        #expect(address(text) == nil)
    }
}

@Suite struct IPNetworkTests {
    @Test(
        arguments: [
            ("10.0.0.0/8", "10.255.1.2", "11.0.0.0"), ("192.0.2.7", "192.0.2.7", "192.0.2.6"),
            ("0.0.0.0/0", "255.1.2.3", "2001:db8::1"), ("::/0", "10.0.0.1", nil),
            ("2001:db8::/32", "2001:db8:ffff::1", "2001:db9::"),
            ("2001:db8:0:1::/64", "2001:db8:0:1:ffff::", "2001:db8:0:2::"),
            ("2001:db8::8/125", "2001:db8::f", "2001:db8::10"), ("::1/128", "::1", "::2"),
        ] as [(String, String, String?)])
    func aNetworkContainsTheAddressesWithItsPrefix(_ text: String, inside: String, outside: String?)
        throws
    {
        let network = try #require(IPNetwork(text))
        #expect(try network.contains(#require(address(inside))))
        if let outside { #expect(try !network.contains(#require(address(outside)))) }
    }

    @Test(
        arguments: [
            "", "/8", "10.0.0.0/", "10.0.0.0/33", "10.0.0.0/-1", "10.0.0.0/8/8", "10.0.0.1/8",
            "::/129",
            "::1/64", "10.0.0.0/08x", "example.net/8",
        ])
    func invalidNetworksAreRefused(_ text: String) {
        #expect(IPNetwork(text) == nil)
    }
}
