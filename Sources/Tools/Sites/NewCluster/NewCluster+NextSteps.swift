/// The instructions that `holdfast new-cluster` prints after it has written the files.
extension NewCluster {
    func nextSteps(in directory: String) -> String {
        let head = """
            \(directory) has the new cluster's files and the only copy of its keys, so keep it safe.

            """
        let isForKubernetes = nodes.isEmpty
        if isForKubernetes { return head + kubernetesSteps(in: directory) }
        if let shop { return head + shop.nextSteps(in: directory, payments: payments) }
        let byHand = startingSteps(in: directory) + (site?.nextSteps(in: directory) ?? "")
        let steps = head + (isInstallable ? installerSteps(directory) : byHand)
        if payments == .own {
            return steps + (site == nil ? "" : "Then run: holdfast check-shop \(directory)\n")
        }
        return steps + """
            Buyers need a key. To use the built-in buyer's page, set "open_sales" in each node.json.

            """
    }

    func startingSteps(in directory: String) -> String {
        (isLocal ? localSteps(directory) : steps(directory)) + webhookSteps(directory)
    }

    private func installerSteps(_ directory: String) -> String {
        let start = """
            Install the package and nginx on each machine. Then start them all, as root, over SSH:
              holdfast-install \(directory) --certificate FILE --certificate-key FILE

            """
        return start + (payments.isRealProvider ? realProviderSteps : "")
            + (webhooks == nil ? "" : "Give your shop the file hook-secret.\n")
    }

    private func webhookSteps(_ directory: String) -> String {
        guard webhooks != nil else { return "" }
        if isLocal {
            return """
                  . webhooks/holdfast-webhooks/settings
                  holdfast webhooks $ARGUMENTS 2> webhooks.log &

                """
        }
        let starts = nodes.map { node in
            node.copyCommand(of: "holdfast-webhooks", from: "\(directory)/webhooks")
                + "  ssh root@\(node.host) systemctl enable --now "
                + "holdfast-webhooks\(serviceSuffix)\n"
        }
        return "Give your shop the file hook-secret, and start the webhooks:\n" + starts.joined()
    }

    private func localSteps(_ directory: String) -> String {
        let numbers = nodes.map { "\($0.id)" }.joined(separator: " ")
        let provider = """
              . node-1/holdfast-payments/settings
              holdfast-payments $ARGUMENTS 2> payments.log &

            """
        return """
            To try it on this machine:
              cd \(directory)
            \(hasPaymentProgram(nodes[0]) ? provider : "")  for K in \(numbers); do
                  holdfast init --new-cluster --config node-$K/holdfast/node.json
                  holdfast serve --config node-$K/holdfast/node.json 2> node-$K.log &
              done
              . backup/holdfast-backup/settings
              holdfast backup $ARGUMENTS 2> backup.log &

            """
    }

    private func steps(_ directory: String) -> String {
        let copies = nodes.flatMap { node in
            (["holdfast"] + (hasPaymentProgram(node) ? ["holdfast-payments"] : [])).map {
                node.copyCommand(of: $0, from: "\(directory)/node-\(node.id)")
            }
        }
        var text = """
            Once the package is installed on each machine:
            \(copies.joined())Then, on each machine, as root:
              systemctl enable --now holdfast
              runuser -u holdfast -- holdfast init --new-cluster --config /etc/holdfast/node.json

            """
        switch payments {
        case .own: break
        case .simulated:
            guard hasProvider else { break }
            text += "And on \(nodes[0].host): systemctl enable --now holdfast-payments\n"
        case .stripe, .razorpay:
            text += realProviderSteps
        }
        return text + """
            To keep a backup, install the package on another machine, BACKUP_HOST, and run
              scp \(directory)/backup/holdfast-backup/* root@BACKUP_HOST:/etc/holdfast-backup/
              ssh root@BACKUP_HOST systemctl enable --now holdfast-backup\(serviceSuffix)

            """
    }

    private var realProviderSteps: String {
        var text = ""
        if payments == .stripe, returnURL == nil {
            text += """
                Add --return-url with your shop's public address to ARGUMENTS in
                /etc/holdfast-payments/settings, because banks send buyers back there.

                """
        }
        if payments == .stripe, templateGroup != nil, publishableKey == nil {
            text += "If group 0's ARGUMENTS have --publishable-key, add that too.\n"
        }
        return text + """
            Then write the provider's API key to /etc/holdfast-payments/key, and its webhook
            secret to /etc/holdfast-payments/provider-secret, and run
              systemctl enable --now holdfast-payments

            """
    }
}

extension NewCluster.Node {
    /// The command that copies a service's files to the node's machine. It copies single files,
    /// because `scp -r` would overwrite the mode of existing folders.
    func copyCommand(of service: String, from folder: String) -> String {
        "  scp \(folder)/\(service)/* root@\(host):/etc/\(service)/\n"
    }
}
