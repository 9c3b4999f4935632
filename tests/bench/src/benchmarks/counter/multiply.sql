-- Multiplies a table's rows. Truncating it first avoids the WAL, and its indexes are built afterwards.
DO $$
DECLARE
    drop_indexes text;
    create_indexes text;
BEGIN
    SELECT
        string_agg(CASE WHEN c.oid IS NULL THEN 'DROP INDEX ' || indexrelid::regclass
            ELSE 'ALTER TABLE :table DROP CONSTRAINT ' || conname END, ';'),
        string_agg(CASE WHEN c.oid IS NULL THEN pg_get_indexdef(indexrelid)
            ELSE 'ALTER TABLE :table ADD ' || pg_get_constraintdef(c.oid) END, ';')
    INTO drop_indexes, create_indexes
    FROM pg_index LEFT JOIN pg_constraint c ON conindid = indexrelid WHERE indrelid = ':table'::regclass;

    CREATE TEMPORARY TABLE originals ON COMMIT DROP AS TABLE :table;
    TRUNCATE :table;
    EXECUTE drop_indexes;
    INSERT INTO :table SELECT :columns FROM generate_series(2, :factor) n, originals WHERE :condition;
    INSERT INTO :table TABLE originals;
    EXECUTE create_indexes;
END
$$
