CREATE TABLE stores (id int AUTO_INCREMENT PRIMARY KEY, code varchar(20) NOT NULL UNIQUE, manager bigint unsigned, open boolean NOT NULL DEFAULT true);
CREATE TABLE staff (
  id bigint unsigned AUTO_INCREMENT PRIMARY KEY,
  name varchar(40) NOT NULL,
  store varchar(20) NOT NULL DEFAULT 'north',
  boss bigint unsigned,
  grade enum('junior', 'it''s senior') NOT NULL DEFAULT 'junior',
  age int CHECK (age BETWEEN 14 AND 120),
  pay decimal(20, 2) NOT NULL DEFAULT 12.5 CHECK (pay > 0 AND pay <= 100),
  hired timestamp(3) NOT NULL DEFAULT CURRENT_TIMESTAMP(3) ON UPDATE CURRENT_TIMESTAMP(3),
  CONSTRAINT odd CHECK (age % 1000 <> 999),
  INDEX by_name (name DESC),
  FULLTEXT by_lower_name (name),
  FOREIGN KEY (store) REFERENCES stores (code),
  FOREIGN KEY (boss) REFERENCES staff (id) ON DELETE SET NULL);
CREATE TABLE visits (store int NOT NULL, note varchar(9) DEFAULT 'a\\b', FOREIGN KEY (store) REFERENCES stores (id) ON DELETE CASCADE);
ALTER TABLE stores ADD FOREIGN KEY (manager) REFERENCES staff (id);
INSERT INTO stores (code) VALUES ('north'), ('south'), ('closed');
INSERT INTO staff (name, pay) VALUES ('a', 25), ('b', 100), ('gone', 1);
UPDATE staff SET boss = 2 WHERE id = 1;
DELETE FROM staff WHERE id = 3;
DELETE FROM stores WHERE id = 3;
UPDATE stores SET manager = id;
INSERT INTO visits (store) VALUES (2), (2);
CREATE VIEW roster AS SELECT name FROM staff;
CREATE TRIGGER audit BEFORE UPDATE ON staff FOR EACH ROW SET @seen = 1
