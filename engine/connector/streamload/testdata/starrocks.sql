CREATE TABLE IF NOT EXISTS `db`.`keyless` (
  `s` VARCHAR(1048576) NULL,
  `d` DOUBLE NULL,
  `f` FLOAT NULL,
  `b` BOOLEAN NULL,
  `i8` TINYINT NULL,
  `i16` SMALLINT NULL,
  `n` DECIMAL(38,10) NULL,
  `raw` VARCHAR(1048576) NULL,
  `day` DATE NULL,
  `clock` VARCHAR(20) NULL,
  `at` DATETIME NULL,
  `instant` DATETIME NULL,
  `a` ARRAY<INT> NULL,
  `m` JSON NULL,
  `r` JSON NULL
) ENGINE=OLAP
COMMENT 'it\'s all'
DISTRIBUTED BY RANDOM
PROPERTIES ('replication_num' = '1', 'compression' = 'zstd');

CREATE TABLE IF NOT EXISTS `db`.`pair` (
  `code` VARCHAR(65533) NOT NULL,
  `id` LARGEINT NOT NULL,
  `v` INT NULL
) ENGINE=OLAP
PRIMARY KEY (`code`, `id`)
COMMENT ''
DISTRIBUTED BY HASH (`code`, `id`)
PROPERTIES ('replication_num' = '1');

CREATE TABLE IF NOT EXISTS `db`.`t` (
  `id` BIGINT NOT NULL,
  `name` VARCHAR(1048576) NULL,
  `old` INT NULL
) ENGINE=OLAP
PRIMARY KEY (`id`)
COMMENT ''
DISTRIBUTED BY HASH (`id`)
PROPERTIES ('replication_num' = '1');

ALTER TABLE `db`.`t` DROP COLUMN `old`;

ALTER TABLE `db`.`t` RENAME COLUMN `name` TO `title`;

ALTER TABLE `db`.`t` ADD COLUMN `n` INT NULL DEFAULT '7';

ALTER TABLE `db`.`t` MODIFY COLUMN `n` BIGINT NULL DEFAULT "7";

ALTER TABLE `db`.`t` MODIFY COLUMN `n` BIGINT NULL DEFAULT "7";

CREATE TABLE IF NOT EXISTS `db`.`t_seikan_keys_f598dc1a404b` (`id` bigint) ENGINE=OLAP
DUPLICATE KEY (`id`)
DISTRIBUTED BY HASH (`id`)
PROPERTIES ('replication_num' = '1');

DELETE FROM `db`.`t` WHERE NOT EXISTS (SELECT 1 FROM `db`.`t_seikan_keys_f598dc1a404b` seikan_keys WHERE seikan_keys.`id` = `t`.`id`);

DROP TABLE IF EXISTS `db`.`t_seikan_keys_f598dc1a404b`;

TRUNCATE TABLE `db`.`t`;

ALTER TABLE `db`.`t` DROP COLUMN `n`;
