CREATE TABLE IF NOT EXISTS `db`.`keyless` (
  `d` DOUBLE NULL,
  `f` FLOAT NULL,
  `s` STRING NULL,
  `b` BOOLEAN NULL,
  `i8` TINYINT NULL,
  `i16` SMALLINT NULL,
  `n` DECIMAL(38,10) NULL,
  `raw` STRING NULL,
  `day` DATE NULL,
  `clock` VARCHAR(20) NULL,
  `at` DATETIME(6) NULL,
  `instant` DATETIME(6) NULL,
  `a` ARRAY<INT> NULL,
  `m` MAP<STRING,INT> NULL,
  `r` JSON NULL
) ENGINE=OLAP
COMMENT 'it\'s all'
DISTRIBUTED BY RANDOM BUCKETS AUTO
PROPERTIES ('replication_num' = '1', 'compression' = 'zstd', 'enable_duplicate_without_keys_by_default' = 'true');

CREATE TABLE IF NOT EXISTS `db`.`pair` (
  `code` VARCHAR(65533) NOT NULL,
  `id` DECIMAL(20,0) NOT NULL,
  `v` INT NULL
) ENGINE=OLAP
UNIQUE KEY (`code`, `id`)
COMMENT ''
DISTRIBUTED BY HASH (`code`, `id`) BUCKETS AUTO
PROPERTIES ('replication_num' = '1');

CREATE TABLE IF NOT EXISTS `db`.`t` (
  `id` BIGINT NOT NULL,
  `name` STRING NULL,
  `old` INT NULL
) ENGINE=OLAP
UNIQUE KEY (`id`)
COMMENT ''
DISTRIBUTED BY HASH (`id`) BUCKETS AUTO
PROPERTIES ('replication_num' = '1');

ALTER TABLE `db`.`t` DROP COLUMN `old`;

ALTER TABLE `db`.`t` RENAME COLUMN `name` `title`;

ALTER TABLE `db`.`t` ADD COLUMN `n` INT NULL DEFAULT '7';

ALTER TABLE `db`.`t` MODIFY COLUMN `n` BIGINT NULL DEFAULT "7";

ALTER TABLE `db`.`t` MODIFY COLUMN `n` BIGINT NULL DEFAULT "7";

CREATE TABLE IF NOT EXISTS `db`.`t_seikan_keys_f598dc1a404b` (`id` bigint) ENGINE=OLAP
DUPLICATE KEY (`id`)
DISTRIBUTED BY HASH (`id`) BUCKETS AUTO
PROPERTIES ('replication_num' = '1');

DELETE FROM `db`.`t` WHERE NOT EXISTS (SELECT 1 FROM `db`.`t_seikan_keys_f598dc1a404b` seikan_keys WHERE seikan_keys.`id` = `t`.`id`);

DROP TABLE IF EXISTS `db`.`t_seikan_keys_f598dc1a404b`;

TRUNCATE TABLE `db`.`t`;

ALTER TABLE `db`.`t` DROP COLUMN `n`;
