CREATE TABLE signals(id varchar(42) PRIMARY KEY, type varchar(32) NOT NULL, data varchar(2048));
CREATE TABLE a(id int PRIMARY KEY, v text); INSERT INTO a SELECT g,'row '||g FROM generate_series(1,4) g;
CREATE TABLE b(id int PRIMARY KEY, v text); INSERT INTO b SELECT * FROM a;
CREATE TABLE "My.Table"(id int PRIMARY KEY); INSERT INTO "My.Table" VALUES (1);
CREATE TABLE c(n int NOT NULL); ALTER TABLE c REPLICA IDENTITY FULL; INSERT INTO c VALUES (1),(2);
INSERT INTO signals VALUES ('s1','execute-snapshot','{"data-collections": ["public.b"]}');
