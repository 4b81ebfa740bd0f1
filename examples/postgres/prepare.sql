-- Prepares a database for capture. An administrator runs it once, with the password of WEIR_DSN.
ALTER SYSTEM SET wal_level = logical;  -- takes effect when the server restarts
CREATE ROLE weir LOGIN REPLICATION PASSWORD :'password';
GRANT SELECT ON ALL TABLES IN SCHEMA public TO weir;
-- List your own tables here. Each needs a primary key or another replica identity; otherwise
-- Postgres rejects UPDATE and DELETE on it. docs/POSTGRES.md shows how to check this and how to add
-- tables later.
CREATE PUBLICATION weir FOR TABLE customers, orders, order_items;
