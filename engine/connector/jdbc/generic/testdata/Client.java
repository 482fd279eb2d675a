import java.nio.charset.StandardCharsets;
import java.sql.*;
import java.util.*;

/** Client is the tests' own reader. For each line of SQL, it prints one line: the rows as JSON objects, or ERROR and a message. */
public class Client {
    public static void main(String[] args) {
        for (Scanner in = new Scanner(System.in, StandardCharsets.UTF_8); in.hasNextLine(); ) {
            String[] request = in.nextLine().split("\t", 4);
            StringBuilder out = new StringBuilder();
            try (Connection c = DriverManager.getConnection(request[0], request[1], request[2]); PreparedStatement s = c.prepareStatement(request[3])) {
                for (ResultSet r = s.execute() ? s.getResultSet() : null; r != null && r.next(); ) {
                    StringJoiner row = new StringJoiner(",", "{", "}");
                    for (int i = 1; i <= r.getMetaData().getColumnCount(); i++) row.add(json(r.getMetaData().getColumnLabel(i)) + ":" + json(value(r, i)));
                    out.append(row);
                }
                System.out.println(out);
            } catch (SQLException e) {
                System.out.println("ERROR " + json(e));
            }
        }
    }

    static Object value(ResultSet r, int i) throws SQLException {
        ResultSetMetaData about = r.getMetaData();
        String type = about.getColumnTypeName(i).toLowerCase();
        if (type.matches("timestamptz|datetimeoffset|timestamp.* zone")) return r.getObject(i, java.time.OffsetDateTime.class);
        if (type.matches("timestamp|datetime.*")) return r.getTimestamp(i);
        if (type.matches(".*(blob|binary|bytea|raw|binary large object)")) return r.getBytes(i);
        return type.matches("time|date|.*(clob|text|large object)") ? r.getString(i) : r.getObject(i);
    }

    static String json(Object v) {
        if (v == null || v instanceof Number || v instanceof Boolean) return String.valueOf(v);
        if (v instanceof Timestamp) v = ((Timestamp) v).toLocalDateTime();
        if (v instanceof byte[]) v = Base64.getEncoder().encodeToString((byte[]) v);
        if (v instanceof java.time.OffsetDateTime) v = ((java.time.OffsetDateTime) v).toInstant();
        StringBuilder out = new StringBuilder("\"");
        for (char c : v.toString().toCharArray()) out.append(c < ' ' || c > '~' || c == '"' || c == '\\' ? String.format("\\u%04x", (int) c) : c);
        return out + "\"";
    }
}
