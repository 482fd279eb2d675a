CREATE TYPE rank AS ENUM ('junior', 'it''s senior');
CREATE DOMAIN age AS integer CHECK (VALUE BETWEEN 14 AND 120);
CREATE TABLE stores (id serial PRIMARY KEY, code text NOT NULL UNIQUE, manager bigint, open boolean NOT NULL DEFAULT true);
CREATE TABLE staff (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  name varchar(40) NOT NULL,
  store text NOT NULL DEFAULT 'north' REFERENCES stores (code),
  boss bigint REFERENCES staff ON DELETE SET NULL,
  grade rank NOT NULL DEFAULT 'junior',
  age age,
  pay numeric(20, 2) NOT NULL DEFAULT 12.5 CHECK (pay > 0 AND pay <= 100),
  hired timestamptz NOT NULL DEFAULT now(),
  CONSTRAINT odd CHECK (id % 1000 <> 999));
CREATE INDEX by_name ON staff (name DESC);
CREATE INDEX by_lower_name ON staff (lower(name));
CREATE TABLE visits (store integer NOT NULL REFERENCES stores ON DELETE CASCADE, note text DEFAULT 'a\b');
INSERT INTO stores (code) VALUES ('north'), ('south'), ('closed');
INSERT INTO staff (name, boss, pay) VALUES ('a', 2, 25), ('b', NULL, 100), ('gone', NULL, 1);
DELETE FROM staff WHERE id = 3;
DELETE FROM stores WHERE id = 3;
UPDATE stores SET manager = id;
ALTER TABLE stores ADD FOREIGN KEY (manager) REFERENCES staff;
INSERT INTO visits (store) VALUES (2), (2);
CREATE VIEW roster AS SELECT name FROM staff;
CREATE TRIGGER audit BEFORE UPDATE ON staff FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()
