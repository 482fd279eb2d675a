import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/** Record OUT runs Debezium's embedded engine with the system properties, and writes the topic, key and value of each message as a line. */
public class Record {
    public static void main(String[] args) throws Exception {
        Properties properties = new Properties();
        properties.putAll(System.getProperties());
        PrintWriter out = new PrintWriter(Files.newBufferedWriter(Path.of(args[0])), true);
        DebeziumEngine.create(Json.class).using(properties).notifying((ChangeEvent<String, String> change) ->
            out.println(change.destination() + "\t" + change.key() + "\t" + (change.value() == null ? "" : change.value()))).build().run();
    }
}
