-- Triggers of every kind. A restore must not fire them.
CREATE TABLE audit (what text);
CREATE FUNCTION note_change() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO public.audit VALUES (TG_NAME);
    RETURN NEW;
END $$;
CREATE TRIGGER changed BEFORE INSERT OR UPDATE OF total ON orders FOR EACH ROW WHEN (twice(NEW.id) > 0) EXECUTE FUNCTION note_change('a', 1);
CREATE TRIGGER batch AFTER UPDATE ON orders REFERENCING OLD TABLE AS was NEW TABLE AS now FOR EACH STATEMENT EXECUTE FUNCTION note_change();
CREATE CONSTRAINT TRIGGER late AFTER DELETE ON diary DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN (OLD.feeling = 'happy') EXECUTE FUNCTION note_change();
CREATE TRIGGER everywhere AFTER INSERT ON events FOR EACH ROW EXECUTE FUNCTION note_change();
CREATE TRIGGER instead INSTEAD OF INSERT ON z_totals FOR EACH ROW EXECUTE FUNCTION note_change();
CREATE TRIGGER emptied BEFORE TRUNCATE ON vehicles EXECUTE FUNCTION note_change();
ALTER TABLE vehicles DISABLE TRIGGER emptied;
ALTER TABLE a_rest ENABLE ALWAYS TRIGGER everywhere;
COMMENT ON TRIGGER changed ON orders IS 'Notes changes';
INSERT INTO events VALUES (99, '2026-05-05');

CREATE TABLE bookings (during tstzrange, EXCLUDE USING gist (during WITH &&));
CREATE INDEX ON audit USING hash (what);
