import SystemIO

/// Contains no closures, because they would belong to the main actor.
@main
struct HoldfastStandIn {
    static func main() {
        FileSystem.restrictNewFiles()
        exitAtOnce(StandInCommand.run(Array(CommandLine.arguments.dropFirst())))
    }
}
