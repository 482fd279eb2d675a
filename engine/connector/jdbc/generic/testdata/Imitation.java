import java.lang.reflect.*;
import java.nio.file.*;
import java.sql.*;
import java.util.*;

/**
 * Imitation stands in for the drivers and servers of SQL Server and Oracle, on the embedded H2 that the property imitated.db names.
 * It opens no socket. As in SQL Server, a failed CHECK ends the whole transaction, which is what an error in a trigger does; a
 * duplicate key does not. It adds a line to imitated.db + ".calls" for each row that is sent to a table named orders, and for
 * each call that the bridge must not make.
 */
public final class Imitation implements Driver {
    static final String FILE = System.getProperty("imitated.db");

    static { try { DriverManager.registerDriver(new Imitation()); } catch (SQLException e) { throw new IllegalStateException(e); } }

    interface Real { Object call() throws Throwable; }

    interface Call { Object on(String name, Object[] args, Real real) throws Throwable; }

    static Object wrap(Class<?> type, Object target, Call call) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> call.on(method.getName(), args, () -> {
            try { return method.invoke(target, args); } catch (InvocationTargetException e) { throw e.getCause(); }
        }));
    }

    static void log(String call) throws Exception {
        Files.write(Paths.get(FILE + ".calls"), (call + "\n").getBytes(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    static final class Session {
        Connection h2;
        boolean inTransaction;

        void translate(Object[] args) {
            if (args == null || !(args[0] instanceof String)) return;
            String sql = (String) args[0];
            if (sql.matches("(SET|ALTER SESSION) .*")) sql = "SET @unused = 1";
            if (sql.contains("[sys].")) sql = "SELECT 1 WHERE 1 = 0" + " AND ? = ''".repeat(sql.length() - sql.replace("?", "").length());
            args[0] = sql.replaceAll(" COLLATE \\w+| NONCLUSTERED", "").replace("@@TRANCOUNT", inTransaction ? "1" : "0");
        }

        Object statement(Class<?> type, Object target, String prepared) {
            boolean writesOrders = prepared != null && prepared.matches("(INSERT|MERGE) INTO \\S*orders.*");
            return wrap(type, target, (name, args, real) -> {
                if (name.equals("getParameterMetaData") || (name.equals("setObject") && args[1] == null && writesOrders)) log(name);
                if (writesOrders && (name.equals("addBatch") || name.equals("executeUpdate"))) log("row");
                if (!name.startsWith("execute")) return real.call();
                translate(args);
                inTransaction |= writesOrders;
                try {
                    return real.call();
                } catch (SQLException e) {
                    if (!"23513".equals(e.getSQLState())) throw e;
                    h2.rollback();
                    inTransaction = false;
                    throw new SQLException("the row is refused, and the transaction has ended", "23000", 547);
                }
            });
        }
    }

    public Connection connect(String url, Properties properties) throws SQLException {
        if (!acceptsURL(url)) return null;
        Session s = new Session();
        String mode = url.startsWith("jdbc:oracle:") ? "Oracle" : "MSSQLServer";
        s.h2 = new org.h2.Driver().connect("jdbc:h2:" + FILE + ";DATABASE_TO_UPPER=FALSE;MODE=" + mode, new Properties());
        s.h2.createStatement().execute("CREATE SCHEMA IF NOT EXISTS dbo; SET SCHEMA dbo");
        s.h2.createStatement().execute("CREATE SCHEMA IF NOT EXISTS sys; CREATE TABLE IF NOT EXISTS sys.triggers (parent_id INT); "
            + "CREATE ALIAS IF NOT EXISTS OBJECT_NAME FOR 'java.lang.Integer.toString(int)'");
        return (Connection) wrap(Connection.class, s.h2, (name, args, real) -> {
            switch (name) {
                case "createStatement": return s.statement(Statement.class, real.call(), null);
                case "prepareStatement": s.translate(args); return s.statement(PreparedStatement.class, real.call(), (String) args[0]);
                case "setSavepoint": log(name); return real.call();
                case "rollback": case "commit": s.inTransaction = false; return real.call();
                default: return real.call();
            }
        });
    }

    /** Runs statements for a URL, and prints the first column of their rows. */
    public static void main(String[] args) throws SQLException {
        try (Connection c = new Imitation().connect(args[0], null); Statement s = c.createStatement()) {
            for (int i = 1; i < args.length; i++) {
                if (s.execute(args[i])) for (ResultSet r = s.getResultSet(); r.next();) System.out.println(r.getString(1));
            }
        }
    }

    public boolean acceptsURL(String url) { return url.matches("jdbc:(sqlserver|oracle):.*"); }
    public DriverPropertyInfo[] getPropertyInfo(String url, Properties properties) { return new DriverPropertyInfo[0]; }
    public int getMajorVersion() { return 1; }
    public int getMinorVersion() { return 0; }
    public boolean jdbcCompliant() { return false; }
    public java.util.logging.Logger getParentLogger() { return null; }
}
