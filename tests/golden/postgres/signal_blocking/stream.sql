INSERT INTO signals VALUES ('s10','execute-snapshot','{"data-collections": ["public.a", "public.b"], "type": "blocking"}');
-- @sleep 15
INSERT INTO signals VALUES ('s11','execute-snapshot','{"data-collections": ["public.a"], "type": "BLOCKING", "additional-conditions": [{"data-collection": "public.a", "filter": "SELECT * FROM public.a WHERE id > 2"}]}');
-- @sleep 15
INSERT INTO a VALUES (5,'after');
