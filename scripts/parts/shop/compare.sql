-- Three books of one sale: Holdfast's orders, the shop's tickets, and the money, at the provider
-- and in the shop's till. A row is an order that they don't agree on.
WITH holdfast AS (
    SELECT o ->> 'order_id' AS order_id, (o ->> 'amount')::bigint AS amount,
        (SELECT string_agg(seat, ' ' ORDER BY seat)
            FROM jsonb_array_elements_text(o -> 'seat_ids') seat) AS seats
    FROM holdfast_pages, jsonb_array_elements(page -> 'data') o
    WHERE o ->> 'status' = 'confirmed'
), shop AS (
    SELECT order_id, amount, string_agg(seat_id, ' ' ORDER BY seat_id) AS seats
    FROM orders JOIN tickets USING (order_id) GROUP BY order_id
), money AS (
    SELECT coalesce(order_id, 'none for ' || taken.payment) AS order_id, sum(taken.amount) AS amount
    FROM (
        SELECT c ->> 'attempt_id', (c ->> 'amount')::bigint - (c ->> 'amount_refunded')::bigint
            FROM charges, jsonb_array_elements(list -> 'data') c
        UNION ALL SELECT reference, sum(amount) FROM till GROUP BY reference
    ) taken (payment, amount)
    LEFT JOIN payments p ON p.type = 'payment' AND taken.payment IN (p.payment_id, p.reference)
        AND p.status = 'succeeded'
    GROUP BY 1 HAVING sum(taken.amount) <> 0
)
SELECT order_id, holdfast.seats AS holdfast, shop.seats AS shop, holdfast.amount AS costs,
    shop.amount AS shop_says, money.amount AS paid
FROM holdfast FULL JOIN shop USING (order_id) FULL JOIN money USING (order_id)
WHERE (holdfast.seats, holdfast.amount) IS DISTINCT FROM (shop.seats, shop.amount)
    OR holdfast.amount IS DISTINCT FROM money.amount
ORDER BY order_id;
