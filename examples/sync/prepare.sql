-- Creates the empty target. As its owner, the sink's role may create schemas and tables in it.
CREATE DATABASE shop_copy OWNER weir;
