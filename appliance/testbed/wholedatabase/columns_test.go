//go:build databases || cdc

package wholedatabase

import (
	"fmt"
	"strings"
)

// clinic has a definition of each kind on a column that choices rename, convert, mask or leave out.
const clinic = `
CREATE TABLE people (id serial PRIMARY KEY, name text NOT NULL DEFAULT 'nobody' CHECK (name <> ''), email text UNIQUE,
	phone text UNIQUE DEFAULT 'none' CHECK (phone LIKE '+%' OR phone = 'none'), ssn text UNIQUE, age int CHECK (age > 0));
CREATE INDEX by_name ON people (lower(name)) WHERE name <> 'name';
CREATE TABLE rooms (id serial PRIMARY KEY, open bool NOT NULL, code text NOT NULL UNIQUE);
CREATE TABLE visits (id int PRIMARY KEY, person int REFERENCES people, room int REFERENCES rooms, fee numeric(9,2), note text);
CREATE TABLE tags (name varchar(9), visit int REFERENCES visits, at int);
INSERT INTO people VALUES (1, 'Ann', 'ann@private', '+10001', 'private1', 30), (2, 'Bo', 'bo@private', '+20001', 'private2', 40);
INSERT INTO rooms (open, code) VALUES (true, 'a'), (false, 'b');
INSERT INTO visits VALUES (1, 1, 1, 1.50, 'private'), (2, 2, 2, 2.25, 'private');
INSERT INTO tags VALUES ('new', 1, 1)`

// clinicChoices returns the transforms for the tables of clinic, whose names begin with a prefix.
func clinicChoices(prefix string) string {
	return strings.ReplaceAll(`transform {
  Convert { plugin_input = read, plugin_output = typed
    table_transform = [ { table_path = "@people", columns = [ { column = age, type = bigint } ] } ] }
  Sql { plugin_input = typed, plugin_output = filtered
    table_transform = [ { table_path = "@rooms", query = "select * from dual where open" } ] }
  Mask { plugin_input = filtered, plugin_output = masked, table_transform = [
    { table_path = "@people", columns { id = hash, email = hash, phone = "keep_last:4" } }
    { table_path = "@visits", columns { person = hash } } ] }
  Filter { plugin_input = masked, plugin_output = picked, table_transform = [
    { table_path = "@people", exclude_fields = [ssn] }
    { table_path = "@visits", include_fields = [id, person, room, fee] } ] }
  FieldRename { plugin_input = picked, plugin_output = named, table_transform = [
    { table_path = "@people", replacements_with_regex = [ { replace_from = "^name$", replace_to = full_name } ] }
    { table_path = "@visits", replacements_with_regex = [ { replace_from = "^id$", replace_to = visit_id } ] } ] }
  FieldMapper { plugin_input = named, plugin_output = chosen
    table_transform = [ { table_path = "@rooms", field_mapper { id = room_id, code = label } } ] }
}
`, "@", prefix)
}

func clinicSink(target database) string {
	const sink = `sink { Jdbc { plugin_input = chosen, url = "jdbc:%s", generate_sink_sql = true, table = "${table_name}"
  create_constraints = true, data_save_mode = UPSERT_DATA } }`
	return fmt.Sprintf(sink, target.url)
}

const clinicRows = `SELECT full_name, phone, age, fee FROM people JOIN visits ON person = people.id ORDER BY 1;
	SELECT label FROM rooms ORDER BY 1; SELECT name, at FROM tags ORDER BY 1`

// damageClinic makes a row differ in each way, also in the table whose key is hashed.
const damageClinic = `UPDATE people SET age = 1 WHERE full_name = 'Ann'; INSERT INTO people (id) VALUES ('extra');
	DELETE FROM rooms; INSERT INTO rooms VALUES (9, 'extra'); UPDATE visits SET fee = 0`
