// Reads and writes unpartitioned tables of the database "default" as Hive's tasks do. Arguments: the metastore's port, and commands.
// "a" prints the rows of table a as JSON, in one line. "a>b" copies them into table b.
import java.util.*;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hive.metastore.api.*;
import org.apache.hadoop.hive.metastore.utils.MetaStoreUtils;
import org.apache.hadoop.hive.ql.io.HiveOutputFormat;
import org.apache.hadoop.hive.serde2.*;
import org.apache.hadoop.io.Writable;
import org.apache.hadoop.mapred.*;
import org.apache.hadoop.util.ReflectionUtils;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.transport.TSocket;

@SuppressWarnings("unchecked")
public class HiveSerDe {
  final JobConf conf = new JobConf();
  final StorageDescriptor storage;
  final Properties properties;
  final AbstractSerDe serde;

  HiveSerDe(Table table) throws Exception {
    storage = table.getSd();
    properties = MetaStoreUtils.getTableMetadata(table);
    for (String key : List.of("columns", "columns.types")) conf.set(key, properties.getProperty(key));
    conf.set("hive.io.file.readcolumn.ids", String.join(",", java.util.stream.IntStream.range(0, storage.getColsSize()).mapToObj(String::valueOf).toList()));
    serde = make(storage.getSerdeInfo().getSerializationLib());
    serde.initialize(conf, properties);
  }

  <T> T make(String name) throws Exception { return (T) ReflectionUtils.newInstance(Class.forName(name), conf); }

  interface Rows { void add(Object row) throws Exception; }

  void read(Rows rows) throws Exception {
    InputFormat<Object, Writable> format = make(storage.getInputFormat());
    FileInputFormat.setInputPaths(conf, new Path(storage.getLocation()));
    for (InputSplit split : format.getSplits(conf, 1)) {
      var reader = format.getRecordReader(split, conf, Reporter.NULL);
      for (Writable value = reader.createValue(); reader.next(reader.createKey(), value); ) rows.add(serde.deserialize(value));
    }
  }

  public static void main(String[] a) throws Exception {
    TSocket socket = new TSocket("127.0.0.1", Integer.parseInt(a[0]));
    socket.open();
    var metastore = new ThriftHiveMetastore.Client(new TBinaryProtocol(socket));
    for (String command : List.of(a).subList(1, a.length)) {
      String[] names = command.split(">");
      HiveSerDe from = new HiveSerDe(metastore.get_table("default", names[0]));
      if (names.length == 1) {
        from.read(row -> System.out.print(SerDeUtils.getJSONString(row, from.serde.getObjectInspector())));
        System.out.println();
        continue;
      }
      HiveSerDe to = new HiveSerDe(metastore.get_table("default", names[1]));
      HiveOutputFormat<?, ?> format = to.make(to.storage.getOutputFormat());
      var writer = format.getHiveRecordWriter(to.conf, new Path(to.storage.getLocation(), "000000_0"), to.serde.getSerializedClass(), false, to.properties, Reporter.NULL);
      from.read(row -> writer.write(to.serde.serialize(row, from.serde.getObjectInspector())));
      writer.close(false);
    }
    System.exit(0);
  }
}
