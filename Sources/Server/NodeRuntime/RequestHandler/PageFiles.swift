import CPages

/// The web pages' files, which are embedded in the program.
package enum PageFiles {
    package static let all: [(path: String, bytes: [UInt8])] = {
        var count = 0
        let pages = UnsafeBufferPointer(start: holdfast_pages(&count), count: count)
        return pages.map { page in
            let bytes = Array(UnsafeBufferPointer(start: page.bytes, count: page.size))
            return (String(cString: page.path), bytes)
        }
    }()
}
