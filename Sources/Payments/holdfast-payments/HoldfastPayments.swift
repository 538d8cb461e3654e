import SystemIO

/// Contains no closures, because they would belong to the main actor and crash on other threads.
@main
struct HoldfastPayments {
    static func main() {
        exitAtOnce(PaymentProgram.run(Array(CommandLine.arguments.dropFirst())))
    }
}
