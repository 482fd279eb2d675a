// Reads a table's path from each line, and prints its rows with tabs between the values, followed by an empty line.
// A table that does not exist yet has no rows.
import java.io.*;
import java.util.*;
import org.apache.paimon.data.InternalRow;
import org.apache.paimon.fs.Path;
import org.apache.paimon.fs.local.LocalFileIO;
import org.apache.paimon.schema.SchemaManager;
import org.apache.paimon.table.FileStoreTableFactory;

public class Paimon {
  public static void main(String[] args) throws Exception {
    var out = new PrintWriter(System.out);
    System.setOut(System.err);
    for (var in = new Scanner(System.in); in.hasNextLine(); ) {
      print(new Path(in.nextLine()), out);
      out.println();
      out.flush();
    }
    System.exit(0);
  }

  static void print(Path dir, PrintWriter out) throws Exception {
    var files = LocalFileIO.create();
    if (new SchemaManager(files, dir).latest().isEmpty()) {
      return;
    }
    var table = FileStoreTableFactory.create(files, dir);
    var getters = new InternalRow.FieldGetter[table.rowType().getFieldCount()];
    Arrays.setAll(getters, i -> InternalRow.createFieldGetter(table.rowType().getTypeAt(i), i));
    var builder = table.newReadBuilder();
    builder.newRead().createReader(builder.newScan().plan()).forEachRemaining(row -> {
      var line = new StringJoiner("\t");
      for (var getter : getters) {
        line.add(String.valueOf(getter.getFieldOrNull(row)));
      }
      out.println(line);
    });
  }
}
