-- An asynchronous failover of this database can lose its last commits, while a running orchestrator counts on.
CREATE FUNCTION matriarch_require_event() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
    needed BIGINT := NEW.sequence_number - TG_ARGV[0]::BIGINT;
BEGIN
    IF needed > 0
        AND current_setting('matriarch.restoring', true) IS DISTINCT FROM 'on'
        AND NOT EXISTS (SELECT FROM event_journal WHERE persistence_id = NEW.persistence_id AND sequence_number = needed)
    THEN
        RAISE foreign_key_violation USING MESSAGE = format('the journal has lost event %s of %s', needed, NEW.persistence_id);
    END IF;
    RETURN NEW;
END
$$;

CREATE TRIGGER matriarch_no_gap BEFORE INSERT ON event_journal FOR EACH ROW EXECUTE FUNCTION matriarch_require_event(1);
CREATE TRIGGER matriarch_no_gap BEFORE INSERT ON snapshot FOR EACH ROW EXECUTE FUNCTION matriarch_require_event(0);
