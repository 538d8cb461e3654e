import SystemIO

@main
struct HoldfastBench {
    static func main() {
        exitAtOnce(BenchProgram.run(Array(CommandLine.arguments.dropFirst())))
    }
}
