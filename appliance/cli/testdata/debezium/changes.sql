INSERT INTO customers VALUES
  (1, 'Zoë', '1990-02-03', '2024-01-31 10:00:00.123456+01', '2024-01-31 10:00:00.5', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', -12.50,
   '{"a": [1, null]}', '\x00ff', '06:30:00.25', '49 hours 1.5 seconds', '{1,NULL,3}'),
  (2, 'Caesar', '0044-03-15 BC', '0044-03-15 12:00:00+00 BC', '0044-03-15 12:00:00 BC', NULL, NULL, NULL, NULL, NULL, '-90 seconds', '{}'),
  (3, 'gone', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO orders VALUES (1, 1), (2, 3);
DELETE FROM orders WHERE id = 2;
DELETE FROM customers WHERE id = 3;
UPDATE customers SET balance = 7 WHERE id = 1;
INSERT INTO large VALUES (1, 1, array_fill(1, '{600}'), NULL, NULL, NULL, NULL), (2, 1, NULL, array_fill(1::bigint, '{300}'), NULL, NULL, NULL),
  (3, 1, NULL, NULL, array_fill('a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'::uuid, '{140}'), NULL, NULL),
  (4, 1, NULL, NULL, NULL, repeat('x', 2400), NULL), (5, 1, NULL, NULL, NULL, NULL, repeat('x', 2400)::bytea);
UPDATE large SET n = 2;
INSERT INTO orders VALUES (99, 2);
