package seikan;

import java.util.*;
import org.apache.seatunnel.api.serialization.Serializer;
import org.apache.seatunnel.api.sink.*;
import org.apache.seatunnel.api.table.catalog.CatalogTable;
import org.apache.seatunnel.api.table.type.*;

/** TableWriter runs the writer of one table. */
final class TableWriter {
    private static final RowKind[] KINDS = RowKind.values();

    private static final class Context extends Api.Services implements SinkWriter.Context {
        private final int index;
        private final int parallelism;

        Context(int index, int parallelism) {
            this.index = index;
            this.parallelism = parallelism;
        }

        @Override
        public int getIndexOfSubtask() {
            return index;
        }

        @Override
        public int getNumberOfParallelSubtasks() {
            return parallelism;
        }
    }

    private final SeaTunnelSink<SeaTunnelRow, Object, Object, Object> sink;
    private final Context context;
    private final String tableId;
    private final Decoder rows;
    private final boolean hasCommitter;
    private final boolean mayReopen;
    /** Null if the sink keeps no states. Some return states nevertheless, and would commit them again. */
    private final Serializer<Object> stateSerializer;
    private final List<byte[]> states = new ArrayList<>();
    private SinkWriter<SeaTunnelRow, Object, Object> writer;
    private Runnable freeResources;
    private boolean hasRows;
    private boolean hasStaged;

    TableWriter(Frame in) throws Exception {
        sink = Api.deserialize(in.getBytes());
        context = new Context(in.getInt(), in.getInt());
        mayReopen = in.getBoolean();
        CatalogTable table = Tables.read(in);
        tableId = table.getTableId().toTablePath().toString();
        rows = Decoder.row(table.getSeaTunnelRowType());
        hasCommitter = sink.createCommitter().isPresent() || sink.createAggregatedCommitter().isPresent();
        stateSerializer = sink.getWriterStateSerializer().orElse(null);
        while (in.hasMore()) states.add(in.getBytes());
        open();
    }

    private void open() throws Exception {
        List<Object> saved = new ArrayList<>();
        for (byte[] state : states) saved.add(stateSerializer.deserialize(state));
        writer = saved.isEmpty() ? sink.createWriter(context) : sink.restoreWriter(context, saved);
        freeResources = Api.provideResources(writer);
        hasRows = false;
    }

    /** Writes rows, and reports whether it had to open another writer for them. */
    boolean write(Frame in) throws Exception {
        boolean reopens = writer == null;
        if (reopens) open();
        hasRows = true;
        while (in.hasMore()) {
            RowKind kind = KINDS[in.getInt()];
            SeaTunnelRow row = (SeaTunnelRow) rows.read(in);
            row.setRowKind(kind);
            row.setTableId(tableId);
            writer.write(row);
        }
        return reopens;
    }

    /** Closes a writer without a committer, because some flush only then. */
    void prepare(long checkpoint, boolean isFinal, Frame out) throws Exception {
        out.putBytes(writer == null ? null : stage(checkpoint));
        for (byte[] state : states) out.putBytes(state);
        boolean mustFlush = hasRows && !hasCommitter && mayReopen;
        boolean isDone = isFinal && !hasStaged;
        if (mustFlush || isDone) close();
    }

    /** Returns what is to be committed, or null. */
    private byte[] stage(long checkpoint) throws Exception {
        Optional<?> info = (Optional<?>) Api.callIfPresent(SinkWriter.class, writer, "prepareCommit", checkpoint);
        if (info == null) info = writer.prepareCommit();
        byte[] commit = hasCommitter && info.isPresent() ? TableCommitter.serialize(sink, info.get()) : null;
        hasStaged |= commit != null;
        List<Object> current = writer.snapshotState(checkpoint); // even without a serializer, because some writers flush here
        states.clear();
        if (stateSerializer == null || current == null) return commit;
        for (Object state : current) states.add(stateSerializer.serialize(state));
        return commit;
    }

    void close() throws Exception {
        if (writer == null) return;
        writer.close();
        writer = null;
        freeResources.run();
    }
}
