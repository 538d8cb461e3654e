import Inventory

/// The cluster's members, in the system shard. A node knows them even after its log was cut.
enum MembersTable: OriginalTableGroup {
    static let schema = members.schema

    private static let members = Table(
        """
        CREATE TABLE members (
            -- The members by the log's last word on them: one row, once there is one.
            members_no INTEGER PRIMARY KEY CHECK (members_no = 1),
            roster     BLOB NOT NULL -- as the log has it
        ) STRICT;
        """,
        blank: [UInt8]()
    ) { row, column throws(StoreError) in
        try column("roster", &row)
    }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        if let roster = changes.members.last { try transaction.save(roster, in: members) }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.members = try members.load(connection).first
    }
}
