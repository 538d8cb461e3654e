-- What the shop knows. All but the till comes from Holdfast's feed of changes.

CREATE TABLE orders (
    order_id text PRIMARY KEY,
    user_id  text NOT NULL,
    status   text NOT NULL,
    amount   bigint NOT NULL,
    refunded bigint NOT NULL
);

-- The key is the shop's own proof that no seat is sold twice.
CREATE TABLE tickets (
    seat_id  text PRIMARY KEY,
    order_id text NOT NULL REFERENCES orders
);
CREATE INDEX ON tickets (order_id);

CREATE TABLE refunds (
    refund_id text PRIMARY KEY,
    order_id  text NOT NULL REFERENCES orders,
    provider  text NOT NULL,
    amount    bigint NOT NULL,
    status    text NOT NULL
);

-- Where the next page of the feed begins: one row.
CREATE TABLE place (next text NOT NULL);
INSERT INTO place VALUES ('');

-- Money that the shop takes and gives back itself.
CREATE TABLE till (
    reference text NOT NULL,
    amount    bigint NOT NULL
);

-- Takes one page. Changes and the place behind them are written together, so whoever dies in
-- between has missed nothing; and a page that another reader has taken meanwhile changes nothing.
CREATE PROCEDURE take(after text, page jsonb) LANGUAGE plpgsql AS $$
DECLARE
    change jsonb;
    sold   jsonb;
BEGIN
    PERFORM FROM place WHERE next = after FOR UPDATE;
    IF NOT FOUND THEN RETURN; END IF;
    FOR change IN SELECT * FROM jsonb_array_elements(page -> 'data') LOOP
        CONTINUE WHEN change -> 'order' IS NULL;
        sold := change -> 'order';
        INSERT INTO orders VALUES (
            sold ->> 'order_id', sold ->> 'user_id', sold ->> 'status',
            (sold ->> 'amount')::bigint, (sold ->> 'refunded')::bigint)
        ON CONFLICT (order_id) DO UPDATE SET
            status = excluded.status, amount = excluded.amount, refunded = excluded.refunded;
        DELETE FROM tickets WHERE order_id = sold ->> 'order_id';
        INSERT INTO tickets
            SELECT seat, sold ->> 'order_id' FROM jsonb_array_elements_text(sold -> 'seat_ids') seat
            WHERE sold ->> 'status' = 'confirmed';
        INSERT INTO refunds
            SELECT r ->> 'refund_id', sold ->> 'order_id', r ->> 'provider',
                (r ->> 'amount')::bigint, r ->> 'status'
            FROM (SELECT change -> 'refund') refund (r) WHERE r IS NOT NULL
        ON CONFLICT (refund_id) DO UPDATE SET status = excluded.status;
    END LOOP;
    UPDATE place SET next = page ->> 'next';
END $$;
