import SystemIO

/// Contains no closures, because they would belong to the main actor and crash on other threads.
@main
struct Holdfast {
    static func main() {
        exitAtOnce(CommandLineProgram.run(Array(CommandLine.arguments.dropFirst())))
    }
}
