// The part of a node's gossip, its regular status report, that lists the members.
//
// The list also measures round trips. Suppose that A sends its list at 100 ms by its own clock. B's
// next list echoes that time, and says that A's list arrived 200 ms ago. If A receives it at 320
// ms, the round trip took 20 ms.

package import Primitives

/// The members that a node knows, with an echo of the last list from each. An echo tells its
/// receiver the round-trip time. If the receiver isn't in the list, it was removed.
package struct MemberList: Hashable, Sendable {
    /// Describes the last list that this list's sender has received from a member.
    package struct Echo: Hashable, Sendable {
        /// That list's own `sentAt`.
        package var sentAt: MonotonicTime
        /// How long before this list it arrived.
        package var age: Milliseconds
        package init(sentAt: MonotonicTime, age: Milliseconds) {
            self.sentAt = sentAt
            self.age = age
        }
    }

    /// A member that the sender knows.
    package struct Entry: Hashable, Sendable {
        package var instance: NodeInstance
        /// Nil if the member has sent no list yet.
        package var echo: Echo?
        package init(instance: NodeInstance, echo: Echo?) {
            self.instance = instance
            self.echo = echo
        }
    }

    /// By the sender's monotonic clock. Others can only echo it.
    package var sentAt: MonotonicTime
    /// The committed entry that sets the members, or a later one.
    package var index: LogIndex
    /// Empty until the cluster is bootstrapped.
    package var members: [Entry]

    package init(sentAt: MonotonicTime, index: LogIndex, members: [Entry]) {
        self.sentAt = sentAt
        self.index = index
        self.members = members
    }

    func encode(into writer: inout ByteWriter) {
        writer.u64(sentAt.nanoseconds)
        writer.u64(index.rawValue)
        writer.u8(UInt8(members.count))
        for member in members {
            writer.u16(member.instance.node.rawValue)
            writer.u64(member.instance.incarnation.rawValue)
            writer.u64(member.echo?.sentAt.nanoseconds ?? 0)
            writer.u32(UInt32(clamping: member.echo?.age.rawValue ?? 0))
        }
    }

    /// Nil if a field has a value that no sender writes.
    static func decode(from reader: inout ByteReader) throws(ByteReaderError) -> MemberList? {
        let sentAt = MonotonicTime(nanoseconds: try reader.u64())
        guard let index = LogIndex(encoded: try reader.u64()) else { return nil }
        var members: [Entry] = []
        for _ in 0..<(try reader.u8()) {
            let (id, incarnation) = (NodeID(encoded: try reader.u16()), try reader.u64())
            let echoed = try reader.u64()
            let age = try reader.u32()
            // A time of 0 means that there is no echo, and then the age must be 0, too.
            guard let id, echoed > 0 || age == 0 else { return nil }
            let echo = Echo(
                sentAt: MonotonicTime(nanoseconds: echoed), age: Milliseconds(Int64(age)))
            members.append(
                Entry(
                    instance: NodeInstance(id, Incarnation(incarnation)),
                    echo: echoed == 0 ? nil : echo))
        }
        return MemberList(sentAt: sentAt, index: index, members: members)
    }
}
