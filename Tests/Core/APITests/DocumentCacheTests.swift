import Inventory
import Testing

@testable import API

@Suite struct DocumentCacheTests {
    /// The cached document for a layout with this hash, and whether it had to be rendered.
    private func ask(
        _ cache: inout DocumentCache, _ hash: UInt128, bytes: Int = 70_000
    ) -> (bytes: [UInt8], isNew: Bool) {
        var isNew = false
        let document = cache.bytes(of: .layout(hash)) {
            isNew = true
            return [UInt8](repeating: UInt8(hash), count: bytes)
        }
        return (document, isNew)
    }

    @Test func aDocumentIsRenderedOnce() {
        var cache = DocumentCache(bytesMax: 32 << 20)
        #expect(ask(&cache, 1).isNew)
        #expect(ask(&cache, 2).isNew)
        let again = ask(&cache, 1)
        #expect(!again.isNew)
        #expect(again.bytes == [UInt8](repeating: 1, count: 70_000))
    }

    @Test func aSmallDocumentIsRenderedEachTime() {
        var cache = DocumentCache(bytesMax: 32 << 20)
        #expect(ask(&cache, 1, bytes: 100).isNew)
        #expect(ask(&cache, 1, bytes: 100).isNew)
    }

    @Test func numberOfCachedDocumentsIsLimited() {
        var cache = DocumentCache(bytesMax: 32 << 20)
        for hash in 0...64 as ClosedRange<UInt128> { _ = ask(&cache, hash, bytes: 2_000) }
        #expect(!ask(&cache, 1, bytes: 2_000).isNew)
        #expect(ask(&cache, 0, bytes: 2_000).isNew)
    }

    @Test func leastRecentlyUsedDocumentIsEvicted() {
        var cache = DocumentCache(bytesMax: 32 << 20)
        let large = 12 * 1_024 * 1_024
        for hash in [1, 2, 1] as [UInt128] { _ = ask(&cache, hash, bytes: large) }
        #expect(ask(&cache, 3, bytes: large).isNew)
        #expect(!ask(&cache, 1, bytes: large).isNew)
        #expect(ask(&cache, 2, bytes: large).isNew)
        #expect(ask(&cache, 4, bytes: 4 * large).isNew)
        #expect(!ask(&cache, 4, bytes: 4 * large).isNew)
    }
}
