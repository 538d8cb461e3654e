-- Format 8
CREATE TABLE booked_seats (
    -- The seats of confirmed orders. The primary key is the promise: no seat twice.
    event_no INTEGER NOT NULL REFERENCES events,
    seat_no  INTEGER NOT NULL,
    order_no INTEGER NOT NULL REFERENCES orders,
    PRIMARY KEY (event_no, seat_no)
) STRICT, WITHOUT ROWID;
CREATE TABLE event_prices (
    event_no INTEGER NOT NULL REFERENCES events,
    position INTEGER NOT NULL, -- as the organizer listed them
    section  TEXT NOT NULL,    -- '*': every section without a price of its own
    amount   INTEGER NOT NULL, -- minor units of the event's currency
    PRIMARY KEY (event_no, position)
) STRICT, WITHOUT ROWID;
CREATE VIEW event_status AS
    -- Events as the API shows them, with the counts of their seats.
    WITH places (place) AS (VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9), (10), (11), (12), (13), (14), (15), (16), (17), (18), (19), (20), (21), (22), (23), (24), (25), (26), (27), (28), (29), (30), (31), (32), (33), (34), (35), (36), (37), (38), (39), (40), (41), (42), (43), (44), (45), (46), (47), (48), (49), (50), (51), (52), (53), (54), (55), (56), (57), (58), (59), (60), (61), (62), (63))
    SELECT event_id, name, strftime('%Y-%m-%dT%H:%M:%fZ', starts_at_ms / 1000.0, 'unixepoch') AS starts_at,
        strftime('%Y-%m-%dT%H:%M:%fZ', on_sale_at_ms / 1000.0, 'unixepoch') AS on_sale_at, currency, seat_count,
        CASE WHEN archived_at_ms IS NULL THEN seat_count
            - (SELECT count(*) FROM seat_blocks CROSS JOIN places
    WHERE first_seat_key BETWEEN event_no << 32 AND (event_no << 32) + 4294967295 AND (substr(images, 15 * place + 1, 1) = x'68' OR substr(images, 15 * place + 1, 1) = x'70' OR substr(images, 15 * place + 1, 1) = x'62' OR substr(images, 15 * place + 1, 1) = x'78'))
            ELSE 0 END AS available,
        (SELECT count(*) FROM seat_blocks CROSS JOIN places
    WHERE first_seat_key BETWEEN event_no << 32 AND (event_no << 32) + 4294967295 AND (substr(images, 15 * place + 1, 1) = x'68' OR substr(images, 15 * place + 1, 1) = x'70')) AS held,
        (SELECT count(*) FROM seat_blocks CROSS JOIN places
    WHERE first_seat_key BETWEEN event_no << 32 AND (event_no << 32) + 4294967295 AND (substr(images, 15 * place + 1, 1) = x'62')) AS booked,
        (SELECT count(*) FROM seat_blocks CROSS JOIN places
    WHERE first_seat_key BETWEEN event_no << 32 AND (event_no << 32) + 4294967295 AND (substr(images, 15 * place + 1, 1) = x'78')) AS blocked, revision
    FROM events;
CREATE TABLE events (
    event_no           INTEGER PRIMARY KEY,
    event_id           TEXT NOT NULL UNIQUE,
    owner              TEXT NOT NULL, -- the API key that created it
    body_hash          BLOB NOT NULL CHECK (length(body_hash) = 16), -- of the request
    name               TEXT NOT NULL,
    venue_id           TEXT NOT NULL, -- its layout is in system.sqlite
    starts_at_ms       INTEGER NOT NULL,
    on_sale_at_ms      INTEGER,
    currency           TEXT NOT NULL,
    hold_ttl_min_s     INTEGER NOT NULL,
    hold_ttl_default_s INTEGER NOT NULL,
    hold_ttl_max_s     INTEGER NOT NULL,
    max_seats_per_user INTEGER,
    seat_count         INTEGER NOT NULL CHECK (seat_count >= 0),
    created_at_ms      INTEGER NOT NULL,
    revision           INTEGER NOT NULL, -- rises with every change of its seats
    archived_at_ms     INTEGER -- since then it has no rows in seats
) STRICT;
CREATE TABLE hold_blocks (
    -- Holds, 16 consecutive numbers a row; the view `holds` has them
    -- one by one.
    first_hold_no INTEGER PRIMARY KEY,
    holds         TEXT NOT NULL CHECK (json_valid(holds))
) STRICT;
CREATE VIEW hold_status AS
    -- Holds with the names of their event and order, and times to read.
    SELECT h.hold_id, e.event_id, e.name AS event, h.user_id, h.client_reservation_id,
        h.seats, h.status, h.amount, e.currency, o.order_id,
        strftime('%Y-%m-%dT%H:%M:%fZ', h.created_at_ms / 1000.0, 'unixepoch') AS created_at,
        strftime('%Y-%m-%dT%H:%M:%fZ', h.expires_at_ms / 1000.0, 'unixepoch') AS expires_at,
        strftime('%Y-%m-%dT%H:%M:%fZ', h.ended_at_ms / 1000.0, 'unixepoch') AS ended_at
    FROM holds h JOIN events e ON e.event_no = h.event_no
        LEFT JOIN orders o ON o.order_no = h.order_no;
CREATE VIEW holds AS
    -- All that live, and ended ones for as long as a retry is answered.
    -- Taken apart once for a query, and not for each row that another table has.
    WITH all_holds AS MATERIALIZED (
        SELECT first_hold_no + key AS hold_no,
            json_extract(value, '$[0]') AS hold_id,
            json_extract(value, '$[1]') AS event_no,
            json_extract(value, '$[2]') AS user_id,
            json_extract(value, '$[3]') AS client_reservation_id,
            json_extract(value, '$[4]') AS seats,
            json_extract(value, '$[5]') AS created_at_ms,
            json_extract(value, '$[6]') AS expires_at_ms,
            json_extract(value, '$[7]') AS amount,
            json_extract(value, '$[8]') AS status,
            json_extract(value, '$[9]') AS extensions,
            json_extract(value, '$[10]') AS ended_at_ms,
            json_extract(value, '$[11]') AS order_no,
            json_extract(value, '$[12]') AS requested_ttl_s,
            json_extract(value, '$[13]') AS requested_seats,
            json_extract(value, '$[14]') AS amendments
        FROM hold_blocks, json_each(hold_blocks.holds) WHERE type = 'array')
    SELECT * FROM all_holds;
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
CREATE VIEW order_status AS
    -- Orders with the names of their event and hold, and times to read.
    SELECT o.order_id, o.hold_id, e.event_id, e.name AS event, o.user_id, o.seats,
        o.status, o.amount, e.currency, strftime('%Y-%m-%dT%H:%M:%fZ', o.created_at_ms / 1000.0, 'unixepoch') AS created_at,
        strftime('%Y-%m-%dT%H:%M:%fZ', o.confirmed_at_ms / 1000.0, 'unixepoch') AS confirmed_at,
        strftime('%Y-%m-%dT%H:%M:%fZ', o.cancelled_at_ms / 1000.0, 'unixepoch') AS cancelled_at
    FROM orders o JOIN events e ON e.event_no = o.event_no;
CREATE TABLE orders (
    order_no        INTEGER PRIMARY KEY,
    order_id        TEXT NOT NULL UNIQUE,
    hold_no         INTEGER NOT NULL UNIQUE, -- a hold has one order, which outlives it
    hold_id         TEXT NOT NULL,
    event_no        INTEGER NOT NULL REFERENCES events,
    user_id         TEXT NOT NULL,
    seats           TEXT NOT NULL,    -- JSON list of seat_no
    status          TEXT NOT NULL CHECK (status = 'pending' OR status = 'confirmed' OR status = 'failed' OR status = 'cancelled'),
    amount          INTEGER NOT NULL, -- minor units of the event's currency
    created_at_ms   INTEGER NOT NULL,
    confirmed_at_ms INTEGER,
    cancelled_at_ms INTEGER
) STRICT;
CREATE VIEW payment_status AS
    -- Payment attempts with the names of their order and event, and times to read.
    SELECT p.payment_id, o.order_id, e.event_id, p.provider, p.reference, p.status,
        p.amount, e.currency, strftime('%Y-%m-%dT%H:%M:%fZ', p.created_at_ms / 1000.0, 'unixepoch') AS created_at,
        strftime('%Y-%m-%dT%H:%M:%fZ', p.deadline_ms / 1000.0, 'unixepoch') AS deadline,
        strftime('%Y-%m-%dT%H:%M:%fZ', p.settled_at_ms / 1000.0, 'unixepoch') AS settled_at
    FROM payments p JOIN orders o ON o.order_no = p.order_no
        JOIN events e ON e.event_no = o.event_no;
CREATE TABLE payments (
    payment_no      INTEGER PRIMARY KEY,
    payment_id      TEXT NOT NULL UNIQUE,
    order_no        INTEGER NOT NULL REFERENCES orders,
    idempotency_key TEXT NOT NULL,
    payment_token   TEXT NOT NULL,
    provider        TEXT NOT NULL,
    status          TEXT NOT NULL CHECK (status = 'pending' OR status = 'cancelling' OR status = 'succeeded' OR status = 'declined' OR status = 'cancelled'),
    amount          INTEGER NOT NULL, -- minor units of the event's currency
    created_at_ms   INTEGER NOT NULL,
    deadline_ms     INTEGER NOT NULL, -- from then on its cancellation is asked for
    settled_at_ms   INTEGER,
    reference       TEXT NOT NULL     -- the provider's own id, '' while unknown
) STRICT;
CREATE VIEW refund_status AS
    -- Refunds with the names of their payment and order, and times to read.
    SELECT r.refund_id, p.payment_id, o.order_id, p.provider, r.reference, r.status,
        r.reason, r.amount, strftime('%Y-%m-%dT%H:%M:%fZ', r.created_at_ms / 1000.0, 'unixepoch') AS created_at,
        strftime('%Y-%m-%dT%H:%M:%fZ', r.settled_at_ms / 1000.0, 'unixepoch') AS settled_at
    FROM refunds r JOIN payments p ON p.payment_no = r.payment_no
        JOIN orders o ON o.order_no = p.order_no;
CREATE TABLE refunds (
    refund_no     INTEGER PRIMARY KEY,
    refund_id     TEXT NOT NULL UNIQUE,
    payment_no    INTEGER NOT NULL REFERENCES payments,
    amount        INTEGER NOT NULL, -- minor units of the event's currency
    status        TEXT NOT NULL CHECK (status = 'due' OR status = 'confirmed'),
    reason        TEXT NOT NULL,
    created_at_ms INTEGER NOT NULL,
    settled_at_ms INTEGER,
    reference     TEXT NOT NULL     -- the provider's own id, '' while unknown
) STRICT;
CREATE TABLE retired (
    -- The highest numbers of archived and purged rows: one row, once there are any.
    retired_no INTEGER PRIMARY KEY CHECK (retired_no = 1),
    event_no   INTEGER NOT NULL,
    hold_no    INTEGER NOT NULL,
    order_no   INTEGER NOT NULL,
    payment_no INTEGER NOT NULL,
    refund_no  INTEGER NOT NULL
) STRICT;
CREATE TABLE seat_blocks (
    -- Seats, 64 neighbours a row, once one of them was held or blocked.
    -- The view `seats` has them one by one.
    first_seat_key INTEGER PRIMARY KEY, -- event_no << 32 | seat_no
    images         BLOB NOT NULL
        CHECK (length(images) = 960)
) STRICT;
CREATE VIEW seat_status AS
    -- What `seats` has, with the names of event, hold and order.
    SELECT e.event_id, e.name AS event, s.seat_no, s.status, s.version,
        json_extract(h.holds, '$[' || (s.hold_no % 16) || '][0]') AS hold_id, json_extract(h.holds, '$[' || (s.hold_no % 16) || '][2]') AS user_id,
        strftime('%Y-%m-%dT%H:%M:%fZ', json_extract(h.holds, '$[' || (s.hold_no % 16) || '][6]') / 1000.0, 'unixepoch') AS expires_at, o.order_id
    FROM seats s JOIN events e ON e.event_no = s.event_no
        LEFT JOIN hold_blocks h ON h.first_hold_no = s.hold_no - s.hold_no % 16
        LEFT JOIN orders o ON o.order_no = json_extract(h.holds, '$[' || (s.hold_no % 16) || '][11]');
CREATE VIEW seats AS
    -- Seats that were ever held or blocked. All others of an event are available.
    WITH places (place) AS (VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9), (10), (11), (12), (13), (14), (15), (16), (17), (18), (19), (20), (21), (22), (23), (24), (25), (26), (27), (28), (29), (30), (31), (32), (33), (34), (35), (36), (37), (38), (39), (40), (41), (42), (43), (44), (45), (46), (47), (48), (49), (50), (51), (52), (53), (54), (55), (56), (57), (58), (59), (60), (61), (62), (63))
    SELECT first_seat_key + place AS seat_key, first_seat_key >> 32 AS event_no,
        -- position in the venue's layout order, from 0
        (first_seat_key & 4294967295) + place AS seat_no,
        CASE CAST(substr(images, 15 * place + 1, 1) AS TEXT) WHEN 'a' THEN 'available' WHEN 'h' THEN 'held' WHEN 'p' THEN 'payment_pending' WHEN 'b' THEN 'booked' WHEN 'x' THEN 'blocked' END AS status,
        -- rises by one with every change
        (unicode(substr(images, 15 * place + 2, 1)) - 48 << 30) + (unicode(substr(images, 15 * place + 3, 1)) - 48 << 24) + (unicode(substr(images, 15 * place + 4, 1)) - 48 << 18) + (unicode(substr(images, 15 * place + 5, 1)) - 48 << 12) + (unicode(substr(images, 15 * place + 6, 1)) - 48 << 6) + (unicode(substr(images, 15 * place + 7, 1)) - 48 << 0) AS version,
        -- the hold that claims it; NULL: none
        nullif((unicode(substr(images, 15 * place + 8, 1)) - 48 << 42) + (unicode(substr(images, 15 * place + 9, 1)) - 48 << 36) + (unicode(substr(images, 15 * place + 10, 1)) - 48 << 30) + (unicode(substr(images, 15 * place + 11, 1)) - 48 << 24) + (unicode(substr(images, 15 * place + 12, 1)) - 48 << 18) + (unicode(substr(images, 15 * place + 13, 1)) - 48 << 12) + (unicode(substr(images, 15 * place + 14, 1)) - 48 << 6) + (unicode(substr(images, 15 * place + 15, 1)) - 48 << 0), 0) AS hold_no
    FROM seat_blocks CROSS JOIN places
    WHERE substr(images, 15 * place + 2, 6) <> CAST('000000' AS BLOB);
-- Format 9
CREATE TABLE cancelled_seats (
    order_no INTEGER PRIMARY KEY REFERENCES orders,
    seats    TEXT NOT NULL -- JSON list of seat_no: cancelled while others stayed
) STRICT;
CREATE TABLE failed_refunds (
    refund_no    INTEGER PRIMARY KEY REFERENCES refunds,
    failed_at_ms INTEGER NOT NULL -- from then on it is due from a person
) STRICT;
CREATE TABLE feed (
    log_index  INTEGER NOT NULL, -- the entry that brought the change
    step       INTEGER NOT NULL, -- the change's place among the entry's
    at_ms      INTEGER NOT NULL,
    type       TEXT NOT NULL,
    order_no   INTEGER NOT NULL,
    subject_no INTEGER NOT NULL, -- of the payment or the refund that it is about, else 0
    status     TEXT NOT NULL,    -- of the order, as it was then
    seats      TEXT NOT NULL,    -- JSON list of seat_no
    amount     INTEGER NOT NULL, -- minor units of the event's currency
    refunded   INTEGER NOT NULL,
    PRIMARY KEY (log_index, step)
) STRICT, WITHOUT ROWID;
CREATE TABLE feed_start (
    -- The feed lacks changes of this entry, or of earlier ones: one row, if there are any.
    start_no  INTEGER PRIMARY KEY CHECK (start_no = 1),
    log_index INTEGER NOT NULL
) STRICT;
CREATE TABLE hold_prices (
    hold_no INTEGER PRIMARY KEY,
    seats   TEXT NOT NULL, -- JSON list of seat_no
    amounts TEXT NOT NULL  -- JSON list, one for each seat, in minor units
) STRICT;
CREATE TABLE payment_terms (
    payment_no    INTEGER PRIMARY KEY REFERENCES payments,
    deadline_rule TEXT NOT NULL, -- what becomes of it when it is open at its deadline
    method        TEXT NOT NULL  -- how a seller was paid, in his words
) STRICT;
-- Format 10
CREATE TABLE admissions (
    -- Who was admitted together and has not had his time.
    event_no INTEGER NOT NULL,
    last_no  INTEGER NOT NULL, -- the highest of their numbers
    first_no INTEGER NOT NULL,
    until_ms INTEGER NOT NULL,
    ordered  TEXT NOT NULL,    -- JSON list: numbers of those who have their order
    PRIMARY KEY (event_no, last_no)
) STRICT, WITHOUT ROWID;
CREATE TABLE queue_places (
    -- Places by arrival, up to 64 neighbours a row, each with 32 bytes: the
    -- ticket's own bits, then the first half of a SHA-256 that stands for the user.
    first_place_key INTEGER PRIMARY KEY, -- event_no << 32 | place_no, from 0
    places          BLOB NOT NULL
) STRICT;
CREATE VIEW queue_status AS
    -- Waiting rooms with the names of their events, and how many have joined.
    SELECT e.event_id, e.name AS event, q.state, q.serving,
        (SELECT coalesce(sum(length(places)), 0) / 32 FROM queue_places
            WHERE first_place_key BETWEEN q.event_no << 32
                AND (q.event_no << 32) + 4294967295) AS joined,
        q.rate_per_second, nullif(q.active_max, 0) AS active_max, q.session_seconds,
        strftime('%Y-%m-%dT%H:%M:%fZ', q.drawn_at_ms / 1000.0, 'unixepoch') AS drawn_at
    FROM queues q JOIN events e ON e.event_no = q.event_no;
CREATE TABLE queues (
    event_no        INTEGER PRIMARY KEY REFERENCES events,
    state           TEXT NOT NULL,
    rate_per_second INTEGER NOT NULL,
    active_max      INTEGER NOT NULL, -- 0: any number
    session_seconds INTEGER NOT NULL,
    secret          BLOB,             -- what decides the draw; NULL: there is none
    lobby_count     INTEGER NOT NULL, -- the first so many places take part in the draw
    drawn_at_ms     INTEGER,          -- NULL: they have no numbers yet
    serving         INTEGER NOT NULL, -- everybody up to this number was admitted
    credit          INTEGER NOT NULL, -- thousandths of an admission that the rate has left
    credit_at_ms    INTEGER NOT NULL
) STRICT;
-- Format 11
CREATE TABLE event_terms (
    event_no       INTEGER PRIMARY KEY REFERENCES events,
    status         TEXT NOT NULL,
    off_sale_at_ms INTEGER,
    listed         INTEGER NOT NULL, -- 0: lists leave it out
    revision       INTEGER NOT NULL  -- the event's when it was changed last
) STRICT;
CREATE TABLE former_prices (
    -- Prices that were replaced. Holds up to last_hold_no go by them.
    event_no     INTEGER NOT NULL,
    last_hold_no INTEGER NOT NULL,
    position     INTEGER NOT NULL,
    section      TEXT NOT NULL,
    amount       INTEGER NOT NULL,
    PRIMARY KEY (event_no, last_hold_no, position)
) STRICT, WITHOUT ROWID;
-- Format 12
CREATE TABLE allotments (
    event_no     INTEGER NOT NULL,
    allotment_no INTEGER NOT NULL,
    name         TEXT NOT NULL,
    code         TEXT,
    opens_at_ms  INTEGER, -- null: with the event
    closes_at_ms INTEGER,
    PRIMARY KEY (event_no, allotment_no)
) STRICT, WITHOUT ROWID;
CREATE TABLE allotted_seats (
    event_no     INTEGER NOT NULL,
    seat_no      INTEGER NOT NULL,
    allotment_no INTEGER NOT NULL,
    PRIMARY KEY (event_no, seat_no)
) STRICT, WITHOUT ROWID;
CREATE TABLE hold_terms (
    hold_no         INTEGER PRIMARY KEY,
    allotment_no    INTEGER NOT NULL, -- that it named; 0 for none
    exchanged_order INTEGER NOT NULL, -- order_no of the seats that go back; 0 for none
    exchanged_seats TEXT NOT NULL     -- JSON list of seat_no
) STRICT;
CREATE TABLE order_terms (
    order_no           INTEGER PRIMARY KEY REFERENCES orders,
    holder             TEXT,             -- whose it is, if no longer its buyer's
    credit_payments    TEXT NOT NULL,    -- JSON list of payment_no: of other orders
    credit_amounts     TEXT NOT NULL,    -- JSON list: what each has for this order
    refunded_elsewhere INTEGER NOT NULL, -- given back for it by other orders' payments
    lent               INTEGER NOT NULL  -- what its own payments have for other orders
) STRICT;
