import CommandSupport

/// Everything that the installer does to the world. `SSHSite` does it to real machines, and the
/// tests to machines in memory.
protocol SiteAccess {
    /// What the installer's own machine has. The result has no members and no machines.
    func readFolder() throws -> SiteView
    /// Takes the machine's lock, which lasts as long as the connection.
    func connect(to member: SiteMember) throws
    /// - Parameter absent: the members about which the machine reports too.
    func look(at member: SiteMember, and absent: [SiteMember]) throws -> Machine
    func run(_ check: InstallCheck) throws
    /// Restores one node beside the folder, and shows what the source lacks.
    func tryOut(_ restore: UnfinishedRestore, on members: [SiteMember]) throws
    /// Throws if any machine's lock is lost.
    func requireLocks() throws
    func perform(_ step: InstallStep) throws

    func say(_ text: String)
    /// Warns, and throws unless the operator agrees.
    func confirm(despite doubts: [String]) throws
}

/// Looks at a site's machines, makes a plan, checks it, carries it out, and looks again.
struct SiteInstaller {
    private enum Progress {
        case looking
        case changing
        /// The new nodes' data is made, so the restore can only go on.
        case restoring
    }

    let request: InstallRequest
    let access: any SiteAccess

    /// - Returns: the site after the installation. Nil after a dry run.
    func run() throws -> SiteView? {
        var progress = Progress.looking
        do {
            let first = try access.readFolder()
            if try continuesRestore(first.restore) { progress = .restoring }
            let members = try connect(to: first)
            let plan = try InstallPlan(look(at: members), request)
            try check(plan)
            if request.isDryRun { return nil }
            if progress == .looking { progress = .changing }
            for step in plan.steps {
                try access.requireLocks()
                try access.perform(step)
                if case .makeData = step { progress = .restoring }
            }
            return try verify(plan, on: members)
        } catch {
            throw CommandError("\(error)\n\(advice(afterFailureWhile: progress))")
        }
    }

    private func advice(afterFailureWhile progress: Progress) -> String {
        switch (progress, request.restore) {
        case (.looking, nil): "Nothing was changed."
        case (.looking, _?): "Nothing was stopped."
        case (.changing, nil): "Fix the cause, and run this again."
        case (.changing, _?):
            "No data has moved. Run this again, or start the old cluster: holdfast-install "
                + request.folder
        case (.restoring, _):
            "The restore is unfinished. Fix the cause, and run the same command again."
        }
    }

    private func continuesRestore(_ restore: UnfinishedRestore?) throws(CommandError) -> Bool {
        guard let restore else { return false }
        let (begun, typed) = (restore.request, request.restore?.text ?? "")
        guard begun.split(separator: " ").sorted() == typed.split(separator: " ").sorted() else {
            throw CommandError(
                "a restore was cut short. To finish it, run: holdfast-install \(request.folder) "
                    + "\(begun)\nTo restore with other options, rename "
                    + "\(request.folder).restoring, and add --new-secrets.")
        }
        return true
    }

    // MARK: looking

    private func members(of view: SiteView) throws(CommandError) -> [SiteMember] {
        var folder = SiteFiles(name: request.folder, files: view.newestFolder)
        if let restore = request.restore, view.restore == nil {
            var hosts = try folder.members(adding: nil).map(\.host)
            for (old, new) in restore.replacements {
                guard hosts.contains(old) else {
                    throw CommandError("no member of \(folder.name) has the address \(old)")
                }
                guard !hosts.contains(new) else { throw CommandError("\(new) is a member already") }
                hosts = hosts + [new]
            }
            try require(restore.leftOut, areAMinorityOf: folder.members(adding: nil))
            try folder.changeMembers(for: restore)
        }
        return try folder.members(adding: request.newNode)
    }

    private func require(
        _ leftOut: [String], areAMinorityOf members: [SiteMember]
    ) throws(CommandError) {
        if let stranger = leftOut.first(where: { !members.map(\.host).contains($0) }) {
            throw CommandError("no member of \(request.folder) has the address \(stranger)")
        }
        guard 2 * Set(leftOut).count < members.count else {
            throw CommandError("--without must leave a majority of the members")
        }
    }

    private func isIncluded(_ member: SiteMember) -> Bool {
        member.id == request.newNode ?? member.id && !request.leftOut.contains(member.host)
    }

    /// Every installer takes the locks in the same order, and needs a majority of them. So of two
    /// installers, exactly one goes on.
    private func connect(to view: SiteView) throws -> [SiteMember] {
        let members = try members(of: view)
        try require(request.leftOut, areAMinorityOf: members)
        for member in members.filter(isIncluded) { try access.connect(to: member) }
        return members
    }

    /// Reads the folder again, because another installer may have changed it before the locks.
    private func look(at members: [SiteMember]) throws -> SiteView {
        var view = try access.readFolder()
        _ = try continuesRestore(view.restore)
        guard try self.members(of: view) == members else {
            throw CommandError("the members in \(request.folder) have changed meanwhile")
        }
        view.members = members
        for member in members.filter(isIncluded) {
            view.machines[member.id] = try access.look(
                at: member, and: members.filter { !isIncluded($0) })
        }
        return view
    }

    // MARK: before and after the steps

    private func check(_ plan: InstallPlan) throws {
        for check in plan.checks { try access.run(check) }
        if let restore = plan.newRestore { try access.tryOut(restore, on: plan.view.members) }
        let lines = plan.edits + plan.changedSettings + plan.steps.compactMap(\.line)
        access.say(lines.isEmpty ? "There is nothing to change." : lines.joined(separator: "\n"))
        let pause =
            "a node must restart while another is down, so sales would pause for some seconds."
        let doubts = plan.doubts + (plan.pausesSales ? [pause] : [])
        for warning in plan.warnings + (request.isDryRun ? doubts : []) {
            access.say("warning: \(warning)")
        }
        guard !request.isDryRun else { return tellOldPrograms(of: plan) }
        try access.confirm(despite: doubts)
    }

    /// Says that the machines match only if a new plan has nothing left to do.
    private func verify(_ plan: InstallPlan, on members: [SiteMember]) throws -> SiteView {
        var again = request
        again.certificate = nil
        let view = plan.steps.isEmpty ? plan.view : try look(at: members)
        let rest = plan.steps.isEmpty ? plan : try InstallPlan(view, again)
        for step in rest.steps {
            // A busy node may be unready for a moment.
            guard case .awaitNodes = step else {
                let lines = ["the site has changed meanwhile, or a program has stopped again."]
                throw CommandError((lines + rest.steps.compactMap(\.line)).joined(separator: "\n"))
            }
            try access.perform(step)
        }
        tellOldPrograms(of: rest)
        if let id = request.newNode {
            access.say("Node \(id) waits for `holdfast cluster add` or `replace`.")
        } else if !request.leftOut.isEmpty {
            access.say(
                "Left out: \(request.leftOut.joined(separator: ", ")). Until you run this again "
                    + "with every machine, the former keys and certificate stay valid there.")
        } else if rest.oldPrograms.isEmpty {
            access.say(
                "All machines match \(request.folder), and have a copy of it in "
                    + "\(Machine.copyFolder).")
        }
        return view
    }

    private func tellOldPrograms(of plan: InstallPlan) {
        guard !plan.oldPrograms.isEmpty else { return }
        let heading = "These programs still run an old version. To restart them, add --restart:"
        access.say(([heading] + plan.oldPrograms).joined(separator: "\n  "))
    }
}
