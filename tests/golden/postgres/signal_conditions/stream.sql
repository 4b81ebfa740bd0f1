INSERT INTO signals VALUES ('s2','log','{"message": "at {}"}');
INSERT INTO signals VALUES ('s3','unknown','{}');
INSERT INTO signals VALUES ('s4','execute-snapshot','{');
INSERT INTO signals VALUES ('s5','execute-snapshot','{"data-collections": []}');
INSERT INTO signals VALUES ('s6','execute-snapshot','{"data-collections": ["public.missing"]}');
-- @sleep 8
INSERT INTO signals VALUES ('s7','execute-snapshot','{"data-collections": ["public\\.[ab]"], "additional-conditions": [{"data-collection": "public.a", "filter": "id > 2 AND v <> ''row 4''"}]}');
-- @sleep 8
INSERT INTO signals VALUES ('s8','execute-snapshot','{"data-collections": ["\"public\".\"My.Table\""], "type": "INCREMENTAL"}');
-- @sleep 8
INSERT INTO signals VALUES ('s9','execute-snapshot','{"data-collections": ["public.c"], "surrogate-key": "n"}');
-- @sleep 8
