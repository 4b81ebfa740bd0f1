BEGIN;
INSERT INTO signals VALUES ('s12','execute-snapshot','{"data-collections": ["public.a", "public.b"]}');
INSERT INTO signals VALUES ('s13','pause-snapshot',NULL);
COMMIT;
-- @sleep 8
INSERT INTO signals VALUES ('s14','stop-snapshot','{"data-collections": ["public.b"], "type": "incremental"}');
INSERT INTO b VALUES (5,'while paused');
-- @sync
INSERT INTO signals VALUES ('s15','resume-snapshot',NULL);
-- @sleep 8
