package mysql

import (
	"cmp"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
)

func TestObjectsAreRestatedOrOmitted(t *testing.T) {
	t.Parallel()
	c := objectCatalog{database: "shop", position: func(string) int { return 0 }}
	c.add(storedObject{kind: dialect.TableObject, name: "t"})
	c.add(storedObject{kind: dialect.Function, name: "f"})
	const create = "CREATE DEFINER=`a b`@`%` "
	for _, test := range []struct {
		kind            dialect.ObjectKind
		statement, want string // want is the last statement, or why there is none
		needs           string
	}{
		{dialect.View, "CREATE ALGORITHM=MERGE DEFINER=`u`@`h` SQL SECURITY DEFINER VIEW `shop`.`x` AS select `shop`.`t`.`a`," +
			"`shop`.`f`('shop.') from `shop`.`t`",
			"CREATE ALGORITHM=MERGE SQL SECURITY DEFINER VIEW `x` AS select `t`.`a`,`f`('shop.') from `t`", "function f"},
		{dialect.View, create + "VIEW `x` AS select `shop`.`a` from `t` `shop`",
			"CREATE VIEW `x` AS select `shop`.`a` from `t` `shop`", ""},
		{dialect.View, create + "VIEW `x` AS select `old`.`t`.`a` from `old`.`t`", dialect.NamesOtherServer, ""},
		{dialect.Trigger, create + "TRIGGER shop.x BEFORE INSERT ON shop.t FOR EACH ROW FOLLOWS y " +
			"SET NEW.a = f(@@session.time_zone)",
			"CREATE TRIGGER `x` BEFORE INSERT ON `t` FOR EACH ROW SET NEW.a = f(@@session.time_zone)", "function f"},
		{dialect.Trigger, create + "TRIGGER x AFTER INSERT ON t FOR EACH ROW DELETE FROM shop . t", dialect.NamesSource, ""},
		{dialect.Procedure, create + "PROCEDURE `x`() BEGIN PREPARE s FROM 'DELETE FROM `shop`.t'; END", dialect.NamesSource, ""},
		{dialect.Procedure, create + "PROCEDURE `x`() SELECT 1 FROM information_schema.tables WHERE table_schema = 'shop'",
			dialect.NamesSource, ""},
		{dialect.Procedure, create + "PROCEDURE `x`() CALL other.p()", dialect.NamesOtherServer, ""},
		{dialect.Event, "CREATE OR REPLACE EVENT x DISABLE DO DO 1", "CREATE EVENT x DISABLE DO DO 1", ""},
		{"package", create + "PACKAGE x AS END", dialect.NeverCopied, ""},
		{partitioningKind, "CREATE TABLE t (a int) PARTITION BY KEY (a) (PARTITION p DATA DIRECTORY = '/d')",
			"it depends on the source's directories, other servers or system versioning", ""},
		{dialect.Procedure, "", dialect.Unreadable, ""},
		{dialect.Event, create + "EVENT `x` ON SCHEDULE EVERY 1 DAY ENABLE COMMENT 'ENABLE' DO DO 1",
			"CREATE EVENT `x` ON SCHEDULE EVERY 1 DAY DISABLE COMMENT 'ENABLE' DO DO 1", ""},
		{partitioningKind, "CREATE TABLE `t` (a int) ENGINE=MyISAM\n/*!50100 PARTITION BY KEY (a) (PARTITION p ENGINE = MyISAM) */",
			"ALTER TABLE `t` PARTITION BY KEY (a) (PARTITION p )", ""},
	} {
		o := c.object(storedObject{kind: test.kind, name: "x", table: "t", statement: test.statement})
		var last string
		if n := len(o.Statements); n > 0 {
			last = o.Statements[n-1]
		}
		if got, needs := cmp.Or(o.Omit, last), strings.Join(o.Needs, ", "); got != test.want || needs != test.needs {
			t.Errorf("%s:\ngot  %s, needing %q\nwant %s, needing %q", test.statement, got, needs, test.want, test.needs)
		}
	}
}
