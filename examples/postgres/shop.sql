-- A sample shop. Each call of trade() inserts, updates and deletes a few rows.
CREATE TABLE customers(id serial PRIMARY KEY, name text NOT NULL, email text, since date);
CREATE TABLE orders(id serial PRIMARY KEY, customer_id int NOT NULL REFERENCES customers,
                    state text NOT NULL DEFAULT 'open', placed_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE order_items(order_id int REFERENCES orders ON DELETE CASCADE, line int, product text,
                         quantity int, price numeric(10,2), PRIMARY KEY(order_id, line));
INSERT INTO customers(name, email, since)
  SELECT 'Customer ' || g, 'customer-' || g || '@shop.example', date '2024-01-01' + g
  FROM generate_series(1, 20) g;
-- Include the whole old row in update and delete events.
ALTER TABLE orders REPLICA IDENTITY FULL;

CREATE FUNCTION trade() RETURNS text LANGUAGE plpgsql AS $$
DECLARE
  placed int;
BEGIN
  INSERT INTO orders(customer_id) VALUES (1 + floor(random() * 20)) RETURNING id INTO placed;
  INSERT INTO order_items SELECT placed, line, (ARRAY['tea', 'cup', 'spoon'])[line],
      1 + floor(random() * 3), round((random() * 20)::numeric, 2)
    FROM generate_series(1, 1 + floor(random() * 3)::int) line;
  UPDATE orders SET state = 'paid' WHERE id = placed - 1;
  UPDATE orders SET state = 'sent' WHERE id = placed - 2;
  DELETE FROM orders WHERE id = placed - 5 AND id % 2 = 0;
  UPDATE customers SET email = 'moved-' || placed || '@shop.example' WHERE id = placed % 20 + 1;
  RETURN 'order ' || placed;
END $$;
