-- The postgres image runs this file with psql when its data directory is empty.
\getenv password WEIR_PASSWORD
\ir ../example/shop.sql
\ir ../example/prepare.sql
