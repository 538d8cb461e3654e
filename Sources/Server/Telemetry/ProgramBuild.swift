import CBuildCommit

/// The program's version and commit.
package enum ProgramBuild {
    /// The release.
    package static let version = "0.8.0"
    /// The commit, in hexadecimal. It is `unknown` if the build didn't set `HOLDFAST_COMMIT`, as in
    /// a plain `swift build`.
    package static let commit = String(cString: holdfast_build_commit())
}
