import Testing

/// The pages that a newcomer reads, in this order, until they have a tested shop that takes money.
private let pathToFirstShop = [
    "README.md",
    "Sources/Documentation/Guides/FirstSale.md",
    "Sources/Documentation/Guides/OwnShop.md",
    "Sources/Documentation/Guides/TestYourShop.md",
]

@Test func eachPageOnPathToFirstShopLinksToTheNext() throws {
    for (path, next) in zip(pathToFirstShop, pathToFirstShop.dropFirst()) {
        let page = try #require(SourceFile(path))
        let name = try #require(next.split(separator: "/").last)
        #expect(page.has("\(name))"), "\(path) doesn't lead to \(name)")
    }
}
