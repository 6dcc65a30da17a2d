-- Both kinds of journal have the same schema version. A file has no replica that could lack its last commits, so it needs no trigger.
SELECT 1;
