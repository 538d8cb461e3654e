import Primitives

// Prints and parses a fault plan, so that a failing run can be replayed and edited. Faults are
// separated by newlines or semicolons, and times are in milliseconds:
//
//     at 1200 kill leader for 600; at 1500 split 1|2,3 for 900; at 2000 rot 3

extension FaultPlan: CustomStringConvertible {
    package var description: String { faults.map { "\($0)" }.joined(separator: "; ") }

    /// Parses a plan. Ignores empty lines, and anything after a `#`.
    package init(parsing text: String) throws(FaultPlanError) {
        var faults: [PlannedFault] = []
        for line in text.split(separator: "\n") {
            let content = line.prefix { $0 != "#" }
            for part in content.split(separator: ";") where part.contains(where: { $0 != " " }) {
                faults.append(try PlannedFault(parsing: part))
            }
        }
        self.init(faults)
    }
}

/// Text that doesn't parse as a fault.
package struct FaultPlanError: Error, CustomStringConvertible {
    package var text: String
    package var description: String { "not a fault: '\(text)'" }
}

extension PlannedFault: CustomStringConvertible {
    package var description: String {
        "at \(at.rawValue) \(fault)" + (span == .zero ? "" : " for \(span.rawValue)")
    }

    fileprivate init(parsing text: Substring) throws(FaultPlanError) {
        var tokens = text.split(separator: " ")
        var span = Milliseconds.zero
        if tokens.count > 4, tokens[tokens.count - 2] == "for",
            let number = Int64(tokens[tokens.count - 1])
        {
            span = Milliseconds(number)
            tokens.removeLast(2)
        }
        guard tokens.count > 2, tokens[0] == "at", let at = Int64(tokens[1]), at >= 0,
            span >= .zero, let fault = Fault(parsing: Array(tokens[2...]))
        else { throw FaultPlanError(text: String(text)) }
        self.init(at: Milliseconds(at), fault: fault, span: span)
    }
}

extension Fault: CustomStringConvertible {
    package var description: String {
        switch self {
        case .kill(let target): "kill \(target)"
        case .powerLoss(let target): "power \(target)"
        case .powerLossDuring(let target, let operation): "power \(target) operation \(operation)"
        case .pause(let target): "pause \(target)"
        case .split(let groups): "split \(groups.text)"
        case .flap(let groups, let every): "flap \(groups.text) every \(every.rawValue)"
        case .oneWay(let from, let to): "oneway \(from.text)>\(to.text)"
        case .loss(let permille): "loss \(permille)"
        case .repetition(let permille): "repeat \(permille)"
        case .delay(let span): "delay \(span.rawValue)"
        case .lateFrames(let target, let span): "late \(target) \(span.rawValue)"
        case .slowDisk(let target, let span): "slowdisk \(target) \(span.rawValue)"
        case .stalledDisk(let target): "stalldisk \(target)"
        case .fullDisk(let target, let bytes): "fulldisk \(target) \(bytes)"
        case .failedOperation(let target): "faildisk \(target)"
        case .failedSync(let target): "failsync \(target)"
        case .rot(let node): "rot \(node)"
        case .misdirectedWrite(let node): "misdirect \(node)"
        case .tear(let node): "tear \(node)"
        case .wipe(let node): "wipe \(node)"
        case .absence(let node, let other):
            "remove \(node)" + (other.map { " replacing \($0)" } ?? "")
        case .stalledStore(let target): "stallstore \(target)"
        case .clockJump(let target, let span): "jump \(target) \(span.rawValue)"
        case .monotonicJump(let target, let span): "leap \(target) \(span.rawValue)"
        case .clockDrift(let target, let ppm): "drift \(target) \(ppm)"
        case .transfer: "transfer"
        case .providerDown: "providerdown"
        case .providerLoss(let permille): "providerloss \(permille)"
        }
    }

    fileprivate init?(parsing tokens: [Substring]) {
        let fault =
            Self.parseProcessFault(tokens) ?? Self.parseNetworkFault(tokens) ?? Self.parseDiskFault(
                tokens)
            ?? Self.parseOtherFault(tokens)
        guard let fault else { return nil }
        self = fault
    }

    private static func parseProcessFault(_ tokens: [Substring]) -> Fault? {
        guard tokens.count > 1, let target = FaultTarget(parsing: tokens[1]) else { return nil }
        return switch (tokens[0], tokens.count) {
        case ("kill", 2): .kill(target)
        case ("power", 2): .powerLoss(target)
        case ("power", 4) where tokens[2] == "operation":
            Int(tokens[3]).map { .powerLossDuring(target, operation: $0) }
        case ("pause", 2): .pause(target)
        case ("jump", 3): Int64(tokens[2]).map { .clockJump(target, Milliseconds($0)) }
        case ("leap", 3):
            UInt32(tokens[2]).map { .monotonicJump(target, Milliseconds(Int64($0))) }
        case ("late", 3): UInt32(tokens[2]).map { .lateFrames(target, Milliseconds(Int64($0))) }
        case ("drift", 3): Int(tokens[2]).map { .clockDrift(target, ppm: $0) }
        case ("remove", 2), ("remove", 4): absence(of: target, tokens[2...])
        case (_, _): nil
        }
    }

    private static func absence(of target: FaultTarget, _ tokens: ArraySlice<Substring>) -> Fault? {
        guard case .node(let node) = target else { return nil }
        guard let last = tokens.last else { return .absence(node, successorOf: nil) }
        guard tokens.first == "replacing", let other = NodeID(parsing: last) else { return nil }
        return .absence(node, successorOf: other)
    }

    private static func parseNetworkFault(_ tokens: [Substring]) -> Fault? {
        guard tokens.count > 1 else { return nil }
        switch (tokens[0], tokens.count) {
        case ("split", 2): return [[NodeID]](parsing: tokens[1]).map { .split($0) }
        case ("flap", 4) where tokens[2] == "every":
            guard let groups = [[NodeID]](parsing: tokens[1]), let every = Int64(tokens[3]),
                every > 0
            else { return nil }
            return .flap(groups, every: Milliseconds(every))
        case ("oneway", 2):
            let sides = tokens[1].split(separator: ">").map { [NodeID](parsing: $0) }
            guard sides.count == 2, let from = sides[0], let to = sides[1] else { return nil }
            return .oneWay(from: from, to: to)
        case ("loss", 2): return Int(tokens[1]).map { .loss(permille: $0) }
        case ("repeat", 2): return Int(tokens[1]).map { .repetition(permille: $0) }
        case ("delay", 2): return Int64(tokens[1]).map { .delay(Milliseconds($0)) }
        case (_, _): return nil
        }
    }

    private static func parseDiskFault(_ tokens: [Substring]) -> Fault? {
        guard tokens.count > 1, let target = FaultTarget(parsing: tokens[1]) else { return nil }
        switch (tokens[0], tokens.count) {
        case ("slowdisk", 3): return Int64(tokens[2]).map { .slowDisk(target, Milliseconds($0)) }
        case ("stalldisk", 2): return .stalledDisk(target)
        case ("fulldisk", 3): return Int(tokens[2]).map { .fullDisk(target, bytesFree: $0) }
        case ("faildisk", 2): return .failedOperation(target)
        case ("failsync", 2): return .failedSync(target)
        case ("stallstore", 2): return .stalledStore(target)
        case ("rot", 2), ("misdirect", 2), ("wipe", 2), ("tear", 2):
            guard case .node(let node) = target else { return nil }
            if tokens[0] == "wipe" { return .wipe(node) }
            if tokens[0] == "tear" { return .tear(node) }
            return tokens[0] == "rot" ? .rot(node) : .misdirectedWrite(node)
        case (_, _): return nil
        }
    }

    private static func parseOtherFault(_ tokens: [Substring]) -> Fault? {
        switch (tokens[0], tokens.count) {
        case ("transfer", 1): .transfer
        case ("providerdown", 1): .providerDown
        case ("providerloss", 2): Int(tokens[1]).map { .providerLoss(permille: $0) }
        case (_, _): nil
        }
    }
}

extension FaultTarget: CustomStringConvertible {
    package var description: String {
        switch self {
        case .node(let node): "\(node)"
        case .leader: "leader"
        }
    }

    fileprivate init?(parsing token: Substring) {
        if token == "leader" {
            self = .leader
        } else if let node = NodeID(parsing: token) {
            self = .node(node)
        } else {
            return nil
        }
    }
}

extension NodeID {
    fileprivate init?(parsing token: Substring) {
        guard let number = UInt16(token), number > 0 else { return nil }
        self.init(number)
    }
}

extension [NodeID] {
    fileprivate var text: String { map { "\($0)" }.joined(separator: ",") }

    fileprivate init?(parsing token: Substring) {
        let nodes = token.split(separator: ",", omittingEmptySubsequences: false)
            .map { NodeID(parsing: $0) }
        guard !nodes.isEmpty, !nodes.contains(nil) else { return nil }
        self = nodes.compactMap { $0 }
    }
}

extension [[NodeID]] {
    fileprivate var text: String { map(\.text).joined(separator: "|") }

    fileprivate init?(parsing token: Substring) {
        let groups = token.split(separator: "|", omittingEmptySubsequences: false)
            .map { [NodeID](parsing: $0) }
        guard !groups.isEmpty, !groups.contains(nil) else { return nil }
        self = groups.compactMap { $0 }
    }
}
