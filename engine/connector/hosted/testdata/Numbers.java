import java.io.Serializable;
import java.nio.file.*;
import java.util.*;
import org.apache.seatunnel.api.configuration.util.OptionRule;
import org.apache.seatunnel.api.source.*;
import org.apache.seatunnel.api.table.catalog.*;
import org.apache.seatunnel.api.table.connector.TableSource;
import org.apache.seatunnel.api.table.event.AlterTableDropColumnEvent;
import org.apache.seatunnel.api.table.factory.*;
import org.apache.seatunnel.api.table.type.*;

/**
 * Numbers counts in the tables db.a and db.b, up to the number in the file "limit" of its folder. It fails if the host breaks the call
 * order, ignores the checkpoint lock, and reuses its row. The option trap chooses a further misbehavior.
 */
@SuppressWarnings({"unchecked", "rawtypes"})
public class Numbers implements TableSourceFactory, SeaTunnelSource<SeaTunnelRow, Numbers.Split, Boolean>, SupportParallelism {
    HashMap<String, String> options;

    static void require(boolean holds, String rule) {
        if (!holds) throw new IllegalStateException("the host breaks a rule: " + rule);
    }

    public String factoryIdentifier() { return "Numbers"; }
    public String getPluginName() { return "Numbers"; }
    public OptionRule optionRule() { return OptionRule.builder().build(); }
    public Class getSourceClass() { return Numbers.class; }
    public Boundedness getBoundedness() { return options.containsKey("stream") ? Boundedness.UNBOUNDED : Boundedness.BOUNDED; }
    boolean has(String trap) { return trap.equals(options.get("trap")); }
    Path file(String name) { return Paths.get(options.get("test.folder"), name); }

    public TableSource createSource(TableSourceFactoryContext context) {
        options = new HashMap<>(context.getOptions().toMap());
        require("Numbers".equals(options.get("plugin_name")), "the block has the exact name");
        return () -> this;
    }

    public List<CatalogTable> getProducedCatalogTables() {
        String column = Files.exists(file("renamed")) ? "other" : "n";
        TableSchema schema = TableSchema.builder().column(PhysicalColumn.of(column, BasicType.INT_TYPE, 0L, false, null, null)).build();
        List<CatalogTable> tables = new ArrayList<>();
        for (String name : List.of("a", "b")) tables.add(CatalogTable.of(TableIdentifier.of("c", "db", name), schema, Map.of(), List.of(), ""));
        return tables;
    }

    static class Split implements SourceSplit {
        String table;
        int done;

        Split(String table) { this.table = table; }
        public String splitId() { return table; }
    }

    public Enumerator createEnumerator(SourceSplitEnumerator.Context<Split> context) { return new Enumerator(context, false); }
    public Enumerator restoreEnumerator(SourceSplitEnumerator.Context<Split> context, Boolean state) { return new Enumerator(context, true); }
    public Reader createReader(SourceReader.Context context) { return new Reader(context); }

    class Enumerator implements SourceSplitEnumerator<Split, Boolean> {
        final Context<Split> context;
        final List<Split> left = new ArrayList<>();
        volatile boolean ran;

        Enumerator(Context<Split> context, boolean restored) {
            this.context = context;
            if (!restored) left.addAll(List.of(new Split("db.a"), new Split("db.b")));
        }

        public void open() { context.getMetricsContext().counter("splits").inc(); }
        public void close() {}
        public void registerReader(int reader) { require(context.registeredReaders().contains(reader), "a reader is listed first"); }
        public int currentUnassignedSplitSize() { return left.size(); }
        public void notifyCheckpointComplete(long id) {}

        boolean endsEarly() { return has("late splits") || has("lost splits"); }

        public void run() {
            if (endsEarly()) context.signalNoMoreSplits(0);
            ran = true;
        }

        public void addSplitsBack(List<Split> splits, int reader) {
            require(splits.isEmpty() || context.registeredReaders().isEmpty(), "splits come back before readers register");
            left.addAll(splits);
            if (has("late splits") && ran) context.assignSplit(reader, left);
        }

        public void handleSplitRequest(int reader) {
            if (endsEarly()) return;
            for (Split split : left) {
                if (split.table.hashCode() % context.currentParallelism() != reader) continue;
                context.assignSplit(reader, split);
                split.done = -1000; // the reader must have a copy
            }
            context.assignSplit(reader, List.of());
        }

        public Boolean snapshotState(long id) {
            require(ran && Thread.holdsLock(context), "a snapshot follows run, and holds the context's monitor");
            return true;
        }
    }

    class Reader implements SourceReader<SeaTunnelRow, Split> {
        final Context context;
        final List<Split> splits = new ArrayList<>();
        final SeaTunnelRow row = new SeaTunnelRow(1);
        final Map<String, Integer> saved = new HashMap<>();
        volatile boolean polling;
        boolean hasAll;
        long newest;

        Reader(Context context) { this.context = context; }
        public void open() { context.sendSplitRequest(); }
        public void close() {}
        public void addSplits(List<Split> more) { splits.addAll(more); }
        public void handleNoMoreSplits() { hasAll = true; }

        public void pollNext(Collector<SeaTunnelRow> out) throws Exception {
            require(splits.isEmpty() || hasAll, "splits and their end arrive together");
            polling = true;
            int limit = Integer.parseInt(Files.readString(file("limit")));
            for (Split split : splits) {
                int end = Math.min(limit, split.done + 50);
                for (int n = split.done + 1; n <= end; n++) emit(split.table, n, out);
                Thread.sleep(1);
                split.done = end;
            }
            boolean isDone = hasAll && splits.stream().allMatch(split -> split.done == limit);
            if (isDone && getBoundedness() == Boundedness.BOUNDED) context.signalNoMoreElement();
            if (isDone) misbehave(out);
            polling = false;
        }

        void emit(String table, int n, Collector<SeaTunnelRow> out) {
            row.setTableId(table);
            row.setField(0, has("misfit") && n == 3 ? (Object) (1L << 40) : (Object) n);
            if (options.containsKey("changes")) row.setRowKind(RowKind.values()[(n - 1) % 4]);
            out.collect(row);
        }

        void misbehave(Collector<SeaTunnelRow> out) throws Exception {
            if (has("failure after the end")) throw new IllegalStateException("wrong login " + options.get("access_key"));
            if (has("hang")) Thread.sleep(Long.MAX_VALUE);
            if (has("exit")) System.exit(0);
            if (has("heap")) System.out.println(new long[Integer.MAX_VALUE / 2].length);
            if (has("missing class")) Class.forName("com.example.Driver");
            if (has("unknown table")) emit("db.c", 1, out);
            if (!has("schema")) return;
            try {
                out.collect(new AlterTableDropColumnEvent(TableIdentifier.of("c", "db", "a"), "n"));
            } catch (RuntimeException swallowed) {
                return;
            }
        }

        public List<Split> snapshotState(long id) {
            require(!polling, "snapshots are taken between polls");
            newest = id;
            for (Split split : splits) saved.put(split.table, split.done);
            return splits;
        }

        public void notifyCheckpointComplete(long id) throws Exception {
            require(id == newest, "only the newest snapshot is confirmed");
            for (String table : saved.keySet()) Files.writeString(file("confirmed-" + table + "-" + saved.get(table)), "");
        }
    }
}
