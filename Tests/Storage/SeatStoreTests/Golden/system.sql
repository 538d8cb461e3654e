-- Format 8
CREATE TABLE members (
    -- The members by the log's last word on them: one row, once there is one.
    members_no INTEGER PRIMARY KEY CHECK (members_no = 1),
    roster     BLOB NOT NULL -- as the log has it
) STRICT;
CREATE TABLE meta (
    -- Whose rows this file holds, and how far they have come: exactly one row.
    meta_no        INTEGER PRIMARY KEY CHECK (meta_no = 1),
    format_version INTEGER NOT NULL,
    cluster_id     TEXT NOT NULL,
    group_no       INTEGER NOT NULL,
    node_id        INTEGER NOT NULL,
    incarnation    TEXT NOT NULL,    -- this life of the node's data directory
    shard          TEXT NOT NULL,
    shard_count    INTEGER NOT NULL, -- the system shard not counted
    applied_index  INTEGER NOT NULL, -- the last log entry whose changes are in the rows
    clock_ms       INTEGER NOT NULL, -- the log's time there, ms since 1970 UTC
    digest         TEXT NOT NULL,    -- of the rows' content, equal on all nodes there
    seal           TEXT NOT NULL     -- of the three above and of all other rows
) STRICT;
CREATE TABLE venue_parts (
    venue_id       TEXT NOT NULL,    -- sealed or not yet
    part           INTEGER NOT NULL, -- from 0
    part_count     INTEGER NOT NULL,
    bytes          BLOB NOT NULL,    -- a piece of the encoded layout
    received_at_ms INTEGER NOT NULL, -- of the import's first part
    UNIQUE (venue_id, part)
) STRICT;
CREATE TABLE venues (
    -- A venue is here once it is sealed.
    venue_id      TEXT PRIMARY KEY NOT NULL,
    owner         TEXT NOT NULL,    -- the API key that created it
    name          TEXT NOT NULL,
    part_count    INTEGER NOT NULL,
    layout_hash   BLOB NOT NULL CHECK (length(layout_hash) = 16), -- of all its parts
    body_hash     BLOB NOT NULL CHECK (length(body_hash) = 16),   -- of the request
    created_at_ms INTEGER NOT NULL,
    sealed_index  INTEGER NOT NULL  -- the log entry that sealed it
) STRICT;
CREATE VIEW webhook_status AS
    -- Webhooks with their bodies as text.
    SELECT provider, strftime('%Y-%m-%dT%H:%M:%fZ', received_at_ms / 1000.0, 'unixepoch') AS received_at,
        CAST(body AS TEXT) AS body
    FROM webhooks;
CREATE TABLE webhooks (
    provider       TEXT NOT NULL,
    body_hash      BLOB NOT NULL UNIQUE CHECK (length(body_hash) = 16),
    body           BLOB NOT NULL, -- as it came
    received_at_ms INTEGER NOT NULL
) STRICT;
-- Format 9
-- Format 10
-- Format 11
-- Format 12
