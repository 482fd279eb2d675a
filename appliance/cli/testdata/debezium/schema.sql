CREATE TABLE customers (id int PRIMARY KEY, name text, born date, seen timestamptz, met timestamp, code uuid, balance numeric(12, 2),
  profile jsonb, photo bytea, wakes time, waited interval, scores int[]);
ALTER TABLE customers REPLICA IDENTITY FULL;
CREATE TABLE orders (id int PRIMARY KEY, customer int NOT NULL REFERENCES customers);
CREATE TABLE large (id int PRIMARY KEY, n int, numbers int[], longs bigint[], codes uuid[], note text, data bytea);
ALTER TABLE large ALTER numbers SET STORAGE EXTERNAL, ALTER longs SET STORAGE EXTERNAL, ALTER codes SET STORAGE EXTERNAL,
  ALTER note SET STORAGE EXTERNAL, ALTER data SET STORAGE EXTERNAL;
