CREATE TABLE signals(id varchar(42) PRIMARY KEY, type varchar(32) NOT NULL, data varchar(2048));
CREATE TABLE a(id int PRIMARY KEY, v text); INSERT INTO a SELECT g,'row '||g FROM generate_series(1,4) g;
CREATE TABLE b(id int PRIMARY KEY, v text); INSERT INTO b SELECT * FROM a;
