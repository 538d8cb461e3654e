package import CommandSupport
import SystemIO

/// `holdfast check-shop DIR`, which runs each check of `ShopCheck` and prints its result.
package enum CheckShopCommand {
    private static let description = """
        DIR is the folder that `holdfast new-cluster --payments own --domain …` wrote, for a cluster
        of one group. Run the command as root, on a machine that runs the webhooks.

        It checks the nodes, the edge, the embedded map, the shop's two keys, the webhooks and the
        backup, and that only your shop can book a seat. Each check prints "ok", or "FAILED" with
        the fix. If any check fails, the command exits with 1. A "warning" leaves it at 0.

        You can run it during a sale, because it changes nothing in the cluster. Your receiver gets
        two webhooks of the type `webhooks.checked`. The second has a wrong signature.
        """

    package static var command: Subcommand {
        Subcommand(
            "check-shop", "check whether a cluster is ready for your own checkout",
            description: description,
            parameters: [
                .positional("DIR"),
                .option(
                    "--webhooks-settings FILE",
                    "the service's settings, /etc/holdfast-webhooks/settings by default"),
            ],
            examples: ["holdfast check-shop holdfast-cluster"]
        ) { arguments in
            let shop = try ShopCheck(directory: arguments.positionals[0].withoutTrailingSlashes)
            let settings = arguments.value("--webhooks-settings")
            let webhooks = { try shop.webhooks(settings ?? "/etc/holdfast-webhooks/settings") }
            let results = [
                run("nodes", shop.nodes), run("provider", shop.provider),
                run("buyers", shop.buyers), run("edge", shop.edge), run("map", shop.map),
                run("keys", shop.keys), run("webhooks", webhooks), run("backup", shop.backup),
                run("health", shop.health),
            ]
            return results.contains(false) ? ExitCode.failure : ExitCode.success
        }
    }

    /// - Parameter check: returns what it has found to be true.
    private static func run(_ name: String, _ check: () throws -> String) -> Bool {
        do {
            writeToStandardOutput("ok      \(name): \(try check())\n")
            return true
        } catch {
            writeToStandardOutput("FAILED  \(name): \(error)\n")
            return false
        }
    }
}
