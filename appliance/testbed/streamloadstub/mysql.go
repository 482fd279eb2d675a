package streamloadstub

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/go-mysql-org/go-mysql/mysql"
	"github.com/go-mysql-org/go-mysql/server"
)

func (s *Server) serveMySQL(listener net.Listener) {
	protocol := server.NewServer("5.7.99", mysql.DEFAULT_COLLATION_ID, mysql.AUTH_NATIVE_PASSWORD, nil, nil)
	users := server.NewInMemoryAuthenticationHandler(mysql.AUTH_NATIVE_PASSWORD)
	_ = users.AddUser(User, Password) // it fails only for an unknown method
	for {
		socket, err := listener.Accept()
		if err != nil {
			return
		}
		go func() {
			defer socket.Close()
			conn, err := protocol.NewCustomizedConn(socket, users, &session{Server: s, offset: serverOffset})
			for err == nil {
				err = conn.HandleCommand()
			}
		}()
	}
}

// session has no current database and no prepared statements.
type session struct {
	server.EmptyHandler
	*Server
	offset      time.Duration // of the time zone
	showsHidden bool          // the variable show_hidden_columns
}

func (*session) UseDB(string) error { return nil }

var (
	setting        = grammar(`(SET (time_zone|query_timeout|NAMES|autocommit|show_hidden_columns|enable_strong_consistency_read)|USE)\b`)
	createDatabase = grammar(`CREATE DATABASE (?:IF NOT EXISTS)? @name$`)
	showAlter      = grammar(`SHOW ALTER TABLE COLUMN FROM @name WHERE TableName = (@text) ORDER BY \w+ DESC LIMIT 1$`)
	onTable        = grammar(`(CREATE TABLE|DROP TABLE|TRUNCATE TABLE|ALTER TABLE|SHOW CREATE TABLE|DESC|DELETE FROM|INSERT INTO|UPDATE) (IF (?:NOT)? EXISTS)? @name\.@name (.*)$`)
	reading        = grammar(`(SELECT|SHOW|DESC|SET|EXPLAIN|USE)\b`)
	token          = regexp.MustCompile(literal + "|(`[^`]+`|\\w+)\\.(`[^`]+`|\\w+)|`[^`]+`|@@\\w+|\\w+\\(\\)")
	constants      = map[string]string{"DATABASE()": "NULL", "VERSION()": "'5.7.99'", "@@MAX_ALLOWED_PACKET": "16777216", "@@VERSION_COMMENT": "'stand-in'"}
)

func (s *session) HandleQuery(statement string) (*mysql.Result, error) {
	defer s.lock()()
	statement = strings.Trim(statement, "; \n")
	if !reading.MatchString(statement) {
		s.statements = append(s.statements, statement)
	}
	if s.denied != "" && strings.HasPrefix(statement, s.denied) {
		return nil, mysql.NewError(mysql.ER_SPECIFIC_ACCESS_DENIED_ERROR, "Access denied; you need a privilege for this operation")
	}
	if result, err := s.catalogQuery(statement); result != nil || err != nil {
		return result, err
	}
	if m := createDatabase.FindStringSubmatch(statement); m != nil {
		s.databases[bare(m[1])] = true
		return nil, nil
	}
	if m := showAlter.FindStringSubmatch(statement); m != nil {
		rows, err := s.alterJobs(s.tables[bare(m[1])+"."+unquote(m[2])])
		return textResult("JobId TableName CreateTime FinishTime IndexName IndexId OriginIndexId SchemaVersion TransactionId State Msg Progress Timeout", rows), err
	}
	if m := onTable.FindStringSubmatch(statement); m != nil {
		return s.tableStatement(strings.ToUpper(strings.Fields(m[1])[0]), m[2] != "", bare(m[3]), bare(m[4]), m[5])
	}
	switch upper := strings.ToUpper(statement); {
	case setting.MatchString(statement):
		s.set(statement)
		return nil, nil
	case upper == "SHOW DATABASES":
		var rows [][]any
		for name := range s.databases {
			rows = append(rows, []any{name})
		}
		return textResult("Database", rows), nil
	case strings.HasPrefix(upper, "SELECT"):
		return s.selectRows(statement)
	case strings.HasPrefix(upper, "EXPLAIN SELECT"):
		return textResult("Plan", nil), s.checkOrder(statement)
	}
	return nil, errors.New("the stand-in does not support this statement; name tables as database.table")
}

func (s *Server) tableStatement(verb string, conditional bool, database, name, rest string) (_ *mysql.Result, err error) {
	switch t := s.tables[database+"."+name]; {
	case !s.databases[database]:
		return nil, mysql.NewDefaultError(mysql.ER_BAD_DB_ERROR, database)
	case conditional && (t != nil) == (verb == "CREATE"):
	case verb == "CREATE" && likeClause.MatchString(rest):
		m := likeClause.FindStringSubmatch(rest)
		err = s.createLike(&table{database: database, name: name}, s.tables[bare(m[1])+"."+bare(m[2])])
	case verb == "CREATE":
		err = s.create(&table{database: database, name: name}, strings.TrimPrefix(rest, "("))
	case t == nil:
		err = fmt.Errorf(s.either("errCode = 2, detailMessage = Unknown table '%s'", "Getting analyzing error. Detail message: Table %s is not found."), name)
	case verb == "SHOW":
		return textResult("Table Statement", [][]any{{name, t.createStatement()}}), nil
	case verb == "DESC" && strings.EqualFold(rest, "ALL"):
		return t.indexes(), nil
	case verb == "DESC":
		var rows [][]any
		for _, c := range t.columns {
			rows = append(rows, []any{c.name, c.declared, c.nullable(), slices.Contains(t.key, c.name), c.fallback.String, ""})
		}
		return textResult("Field Type Null Key Default Extra", rows), nil
	case verb == "ALTER" && s.exchangedWith(rest) != "":
		err = s.exchange(t, s.tables[database+"."+s.exchangedWith(rest)])
	case verb == "ALTER":
		err = s.alter(t, rest)
	case verb == "DROP":
		err = s.drop(t)
	case verb == "TRUNCATE": // a table has at most one partition
		t.tombstones = nil
		_, err = s.db.Exec("DELETE FROM " + t.stored())
	case verb == "UPDATE" && t.model != s.either("UNIQUE", "PRIMARY"):
		err = errors.New("this table does not support UPDATE")
	case verb == "UPDATE":
		_, err = s.db.Exec("UPDATE " + t.stored() + " " + s.translate(rest))
	case verb == "INSERT":
		_, err = s.db.Exec("REPLACE INTO " + t.stored() + " " + s.translate(rest))
	case strings.Contains(rest, "SELECT") && t.model != s.either("UNIQUE", "PRIMARY"):
		err = errors.New("this table does not support DELETE with a subquery")
	default:
		_, err = s.db.Exec("DELETE FROM " + t.stored() + " AS " + quote(name) + " " + s.translate(rest))
	}
	return nil, err
}

// translate rewrites strings, table names and a few functions for SQLite.
func (s *Server) translate(statement string) string {
	return token.ReplaceAllStringFunc(statement, func(text string) string {
		if text[0] == '\'' || text[0] == '"' {
			return "'" + strings.ReplaceAll(unquote(text), "'", "''") + "'"
		}
		if t := s.tables[strings.ReplaceAll(text, "`", "")]; t != nil {
			return t.stored()
		}
		return cmp.Or(constants[strings.ToUpper(text)], text)
	})
}

func wireType(base string) uint8 {
	return cmp.Or(map[string]uint8{"boolean": mysql.MYSQL_TYPE_TINY, "tinyint": mysql.MYSQL_TYPE_TINY, "smallint": mysql.MYSQL_TYPE_SHORT, "int": mysql.MYSQL_TYPE_LONG,
		"bigint": mysql.MYSQL_TYPE_LONGLONG, "float": mysql.MYSQL_TYPE_FLOAT, "double": mysql.MYSQL_TYPE_DOUBLE, "decimal": mysql.MYSQL_TYPE_NEWDECIMAL,
		"date": mysql.MYSQL_TYPE_DATE, "datetime": mysql.MYSQL_TYPE_DATETIME}[base], mysql.MYSQL_TYPE_VAR_STRING)
}

func textField(name string) *mysql.Field {
	const utf8 = 33
	return &mysql.Field{Name: []byte(name), Type: mysql.MYSQL_TYPE_VAR_STRING, Charset: utf8}
}

func (s *Server) query(statement string) (*mysql.Result, error) {
	found, err := s.db.Query(s.translate(statement))
	if err != nil {
		return nil, err
	}
	defer found.Close()
	types, err := found.ColumnTypes()
	var fields []*mysql.Field
	for _, t := range types {
		f := textField(t.Name())
		_, details, _ := strings.Cut(t.DatabaseTypeName(), "_")
		_, _ = fmt.Sscan(strings.ReplaceAll(details, "_", " "), &f.Type, &f.ColumnLength, &f.Decimal) // an expression has none
		if f.Type == mysql.MYSQL_TYPE_NEWDECIMAL {
			f.ColumnLength += 1 + uint32(min(f.Decimal, 1)) // sign and point
		}
		fields = append(fields, f)
	}
	var rows [][]any
	for err == nil && found.Next() {
		row, cells := make([]any, len(fields)), make([]any, len(fields))
		for i := range row {
			cells[i] = &row[i]
		}
		rows, err = append(rows, row), found.Scan(cells...)
		for i, f := range fields {
			if strings.Contains(types[i].DatabaseTypeName(), sentAsNull) {
				row[i] = nil
			}
			if _, whole := row[i].(int64); whole && f.Type == mysql.MYSQL_TYPE_VAR_STRING {
				f.Type = mysql.MYSQL_TYPE_LONGLONG
			} else if _, real := row[i].(float64); real && f.Type == mysql.MYSQL_TYPE_VAR_STRING {
				f.Type = mysql.MYSQL_TYPE_DOUBLE
			}
		}
	}
	return result(fields, rows), cmp.Or(err, found.Err())
}

func textResult(names string, rows [][]any) *mysql.Result {
	var fields []*mysql.Field
	for name := range strings.FieldsSeq(names) {
		fields = append(fields, textField(name))
	}
	return result(fields, rows)
}

func result(fields []*mysql.Field, rows [][]any) *mysql.Result {
	const null = 0xfb
	set := &mysql.Resultset{Fields: fields}
	for _, row := range rows {
		var data []byte
		for _, value := range row {
			if value == nil {
				data = append(data, null)
			} else {
				data = append(data, mysql.PutLengthEncodedString(fmt.Append(nil, value))...)
			}
		}
		set.RowDatas = append(set.RowDatas, data)
	}
	return &mysql.Result{Resultset: set}
}
