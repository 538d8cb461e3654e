import SystemIO

@main
struct HoldfastSim {
    static func main() {
        exitAtOnce(SimulationProgram.run(CommandLine.arguments))
    }
}
