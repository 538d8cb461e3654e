import Foundation

/// A folder for one test, which is deleted with the value.
final class TemporaryFolder {
    /// Where the folder is created.
    enum Place {
        case disk
        /// In memory, if the machine has such a folder, because syncing is free there.
        case memory
    }

    let path: String

    init(in place: Place = .disk) throws {
        let shared = "/dev/shm"
        let isShared = place == .memory && FileManager.default.isWritableFile(atPath: shared)
        let parent = isShared ? URL(filePath: shared) : FileManager.default.temporaryDirectory
        path = parent.appending(path: "holdfast-crash-\(UUID().uuidString)").path
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }
}
