CREATE TABLE stores (id INTEGER PRIMARY KEY AUTOINCREMENT, code TEXT NOT NULL UNIQUE, manager INTEGER REFERENCES Staff, open BOOLEAN NOT NULL DEFAULT true);
CREATE TABLE staff (
  id INTEGER PRIMARY KEY AUTOINCREMENT,
  name VARCHAR(40) NOT NULL, -- a comment, with a comma
  store TEXT NOT NULL DEFAULT 'north' REFERENCES stores (code),
  boss INTEGER REFERENCES staff ON DELETE SET NULL,
  grade TEXT NOT NULL DEFAULT 'junior' CHECK (grade IN ('junior', 'it''s senior')),
  [age] INT CHECK (age BETWEEN 14 AND 120),
  pay DECIMAL(10, 2) NOT NULL DEFAULT 12.5 CHECK (pay > 0 AND pay <= 100),
  hired DATETIME NOT NULL DEFAULT (datetime('now')),
  CONSTRAINT odd CHECK (id % 1000 <> 999));
CREATE INDEX by_name ON staff (name DESC);
CREATE INDEX by_lower_name ON staff (lower(name));
CREATE TABLE visits (store INTEGER NOT NULL, note TEXT DEFAULT 'a\b', FOREIGN KEY (store) REFERENCES stores ON DELETE CASCADE);
INSERT INTO stores (code) VALUES ('north'), ('south'), ('closed');
INSERT INTO staff (name, boss, pay) VALUES ('a', 2, 25), ('b', NULL, 100), ('gone', NULL, 1);
DELETE FROM staff WHERE id = 3;
DELETE FROM stores WHERE id = 3;
UPDATE stores SET manager = id;
INSERT INTO visits (store) VALUES (2), (2);
CREATE VIEW roster AS SELECT name FROM staff;
CREATE TRIGGER audit BEFORE UPDATE ON staff BEGIN SELECT 1; END
