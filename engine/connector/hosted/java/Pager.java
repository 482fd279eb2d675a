package seikan;

import java.util.*;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.seatunnel.api.table.catalog.*;
import org.apache.seatunnel.api.table.type.*;

/** Pager collects the rows of one reader in pages. It encodes each row at once, because a reader may reuse the object. */
final class Pager {
    /** The entries of a page other than rows; see wire.go. */
    static final int REJECTED = -1, ROUNDED = -2, POSITION = -3, END = -4;

    private static final int PAGE_BYTES = 512 << 10;
    private static final int NONE = -1;

    private final Map<String, Integer> tableNumbers = new HashMap<>();
    private final List<Encoder[]> encoders = new ArrayList<>();
    private final BlockingQueue<Frame> pages;
    private final ReentrantLock lock = new ReentrantLock();
    private final BitSet rounded = new BitSet();
    private final int pageRows;
    private int rows;
    private Frame page = Frame.response();
    /** Where the old row of an update begins whose new row has yet to come. Alone, it would delete the row in the target. */
    private volatile int oldRow = NONE;

    Pager(List<CatalogTable> tables, boolean mayRound, int pageRows, BlockingQueue<Frame> pages) throws Exception {
        this.pageRows = pageRows;
        this.pages = pages;
        for (CatalogTable table : tables) {
            PrimaryKey key = table.getTableSchema().getPrimaryKey();
            List<Encoder> columns = new ArrayList<>();
            for (Column column : Tables.columns(table)) {
                boolean isKey = key != null && key.getColumnNames().contains(column.getName());
                columns.add(new Encoder(column, mayRound && !isKey));
            }
            tableNumbers.put(table.getTableId().toTablePath().toString(), encoders.size());
            encoders.add(columns.toArray(new Encoder[0]));
        }
    }

    boolean isWithinUpdate() {
        return oldRow != NONE;
    }

    void add(SeaTunnelRow row) throws InterruptedException {
        Integer table = encoders.size() == 1 ? Integer.valueOf(0) : tableNumbers.get(row.getTableId());
        if (table == null) throw new Host.Refusal('Y', "a row belongs to the unknown table " + row.getTableId());
        if (row.getArity() != encoders.get(table).length) throw new Host.Refusal('Y', "a row has other columns than its table " + row.getTableId());
        lock.lock();
        try {
            boolean endsUpdate = isWithinUpdate() && row.getRowKind() == RowKind.UPDATE_AFTER;
            boolean isFull = rows >= pageRows || page.buffer.position() >= PAGE_BYTES;
            if (isFull && !endsUpdate) flush();
            rows = page.isEmpty() ? 1 : rows + 1;
            encode(table, row, endsUpdate ? oldRow : page.buffer.position());
        } finally {
            lock.unlock();
        }
    }

    /** Writes a row, or replaces everything after start by its rejection. */
    private void encode(int table, SeaTunnelRow row, int start) {
        Encoder[] columns = encoders.get(table);
        oldRow = row.getRowKind() == RowKind.UPDATE_BEFORE ? start : NONE;
        rounded.clear();
        page.putLong(4L * table + row.getRowKind().ordinal());
        for (int i = 0; i < columns.length; i++) {
            try {
                if (columns[i].write(row.getField(i), page)) rounded.set(i);
            } catch (RuntimeException misfit) {
                oldRow = NONE;
                page.buffer.position(start);
                page.putLong(REJECTED).putLong(table).putLong(i).putBoolean(misfit instanceof Encoder.TooPrecise);
                page.putText(row.getField(i).getClass().getSimpleName());
                for (Object value : row.getFields()) page.putText(textOf(value));
                return;
            }
        }
        for (int i = rounded.nextSetBit(0); i >= 0; i = rounded.nextSetBit(i + 1)) page.putLong(ROUNDED).putLong(table).putLong(i);
    }

    private static String textOf(Object value) {
        String inBrackets = Arrays.deepToString(new Object[] {value});
        return inBrackets.substring(1, inBrackets.length() - 1);
    }

    /** Queues the page, and waits for room. */
    void flush() throws InterruptedException {
        lock.lock();
        try {
            if (page.isEmpty()) return;
            pages.put(page);
            page = Frame.response();
            oldRow = NONE;
        } finally {
            lock.unlock();
        }
    }

    /** Queues the page if that needs no wait, for rows that trickle in. */
    void offer() {
        if (!lock.tryLock()) return;
        try {
            if (!page.isEmpty() && !isWithinUpdate() && pages.offer(page)) page = Frame.response();
        } finally {
            lock.unlock();
        }
    }
}
