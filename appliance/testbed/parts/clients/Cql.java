// Runs each line as a statement of Cassandra, and prints its rows with tabs between the values, followed by an empty line.
import com.datastax.driver.core.*;
import java.io.*;
import java.util.*;

public class Cql {
  public static void main(String[] args) {
    var out = new PrintWriter(System.out);
    System.setOut(System.err);
    String[] address = args[0].split(":");
    var builder = Cluster.builder().addContactPoint(address[0]).withPort(Integer.parseInt(address[1])).withoutMetrics();
    try (var cluster = builder.withSocketOptions(new SocketOptions().setReadTimeoutMillis(120_000)).build()) {
      var session = cluster.connect();
      for (var in = new Scanner(System.in); in.hasNextLine(); ) {
        for (Row row : session.execute(in.nextLine())) {
          var line = new StringJoiner("\t");
          for (int i = 0; i < row.getColumnDefinitions().size(); i++) {
            line.add(String.valueOf(row.getObject(i)));
          }
          out.println(line);
        }
        out.println();
        out.flush();
      }
    }
  }
}
