import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.*;
import java.util.*;
import org.apache.seatunnel.api.configuration.util.OptionRule;
import org.apache.seatunnel.api.serialization.*;
import org.apache.seatunnel.api.sink.*;
import org.apache.seatunnel.api.table.connector.TableSink;
import org.apache.seatunnel.api.table.factory.*;
import org.apache.seatunnel.api.table.type.SeaTunnelRow;

/**
 * Staged publishes files by renaming them, so a repeated commit fails. It learns its folder from its save modes, and writes only in
 * snapshotState. The option single chooses the other kind of committer, and makes the writer keep its password as its state.
 */
public class Staged implements TableSinkFactory<SeaTunnelRow, String, String, ArrayList<String>>,
        SeaTunnelSink<SeaTunnelRow, String, String, ArrayList<String>>, SupportSaveMode {
    HashMap<String, String> options;
    String folder;

    public String factoryIdentifier() { return "Staged"; }
    public String getPluginName() { return "Staged"; }
    public OptionRule optionRule() { return OptionRule.builder().build(); }
    boolean isSingle() { return options.containsKey("single"); }

    public TableSink<SeaTunnelRow, String, String, ArrayList<String>> createSink(TableSinkFactoryContext context) {
        options = new HashMap<>(context.getOptions().toMap());
        return () -> this;
    }

    public Optional<SaveModeHandler> getSaveModeHandler() {
        return Optional.of((SaveModeHandler) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {SaveModeHandler.class}, (self, call, args) -> {
            if (call.getName().startsWith("handle")) folder = Files.createDirectories(Paths.get(options.get("path"))).toString();
            if (call.getName().equals("handleSaveMode") && "DROP_DATA".equals(options.get("data_save_mode"))) {
                for (Path file : Files.newDirectoryStream(Paths.get(folder))) Files.delete(file);
            }
            return null;
        }));
    }

    public Optional<Serializer<String>> getWriterStateSerializer() { return isSingle() ? Optional.of(new DefaultSerializer<>()) : Optional.empty(); }
    public Optional<Serializer<String>> getCommitInfoSerializer() { return Optional.of(new DefaultSerializer<>()); }
    public Writer createWriter(SinkWriter.Context context) { return new Writer(); }

    public Writer restoreWriter(SinkWriter.Context context, List<String> states) throws IOException {
        Numbers.require(isSingle(), "states are kept only with a serializer");
        Files.writeString(Paths.get(folder, "restored"), states.get(0));
        return new Writer();
    }

    class Writer implements SinkWriter<SeaTunnelRow, String, String>, SupportResourceShare<Void> {
        final List<SeaTunnelRow> rows = new ArrayList<>();
        boolean hasResources;
        String name;

        public void setMultiTableResourceManager(MultiTableResourceManager<Void> resources, int index) { hasResources = true; }
        public void abortPrepare() {}
        public void close() {}

        public void write(SeaTunnelRow row) {
            Numbers.require(hasResources, "a writer gets its resources first");
            rows.add(row);
        }

        public Optional<String> prepareCommit() {
            name = rows.isEmpty() ? null : UUID.randomUUID().toString();
            return Optional.ofNullable(name);
        }

        public List<String> snapshotState(long id) throws IOException {
            if (name != null) Files.write(Paths.get(folder, name), rows.stream().map(row -> "{\"n\":" + row.getField(0) + "}").toList());
            rows.clear();
            return List.of(options.getOrDefault("password", ""));
        }
    }

    void publish(List<String> names) throws IOException {
        for (String name : names) Files.move(Paths.get(folder, name), Paths.get(folder, name + ".json"));
        if (Files.deleteIfExists(Paths.get(folder + ".crash"))) Runtime.getRuntime().halt(9);
    }

    public Optional<SinkCommitter<String>> createCommitter() {
        return !isSingle() ? Optional.empty() : Optional.of(new SinkCommitter<String>() {
            public void abort(List<String> names) {}
            public List<String> commit(List<String> names) throws IOException {
                publish(names);
                return names; // as Kafka's does on success
            }
        });
    }

    public Optional<SinkAggregatedCommitter<String, ArrayList<String>>> createAggregatedCommitter() {
        return isSingle() ? Optional.empty() : Optional.of(new SinkAggregatedCommitter<String, ArrayList<String>>() {
            boolean ready;

            public void init() { ready = true; }
            public ArrayList<String> combine(List<String> names) { return new ArrayList<>(names); }
            public void abort(List<ArrayList<String>> commits) {}
            public void close() {}
            public List<ArrayList<String>> commit(List<ArrayList<String>> commits) throws IOException {
                Numbers.require(ready, "init precedes a commit");
                try {
                    publish(commits.get(0));
                    return List.of();
                } catch (NoSuchFileException repeated) {
                    return commits;
                }
            }
        });
    }
}
