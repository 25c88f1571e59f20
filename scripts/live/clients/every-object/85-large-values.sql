-- Values in chunks, and large objects with an owner and a grant.
CREATE TABLE public.attachments (id int PRIMARY KEY, body text, scan bytea, original oid);
INSERT INTO public.attachments VALUES
    (1, repeat(E'é\t', 400000), decode(repeat('00ff5c', 400000), 'hex'), lo_from_bytea(70001, repeat('page', 20000)::bytea)),
    (2, '', NULL, lo_create(70002));
ALTER LARGE OBJECT 70001 OWNER TO dump_owner;
GRANT SELECT ON LARGE OBJECT 70001 TO dump_readers;
