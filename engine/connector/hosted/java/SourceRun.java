package seikan;

import java.io.Serializable;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import org.apache.seatunnel.api.serialization.Serializer;
import org.apache.seatunnel.api.source.*;
import org.apache.seatunnel.api.table.catalog.CatalogTable;
import org.apache.seatunnel.api.table.type.SeaTunnelRow;

/**
 * SourceRun runs the enumerator and all readers of a source, and is the enumerator's context. They exchange messages through queues,
 * because direct calls can deadlock. One thread delivers the enumerator's messages and takes the snapshots.
 */
final class SourceRun extends Api.Services implements SourceSplitEnumerator.Context<SourceSplit> {
    private static final int LINGER_MILLIS = 20, FETCH_MILLIS = 200;

    final SeaTunnelSource<SeaTunnelRow, SourceSplit, Serializable> source;
    final SourceSplitEnumerator<SourceSplit, Serializable> enumerator;
    final BlockingQueue<Host.Action> messages = new LinkedBlockingQueue<>();
    final CountDownLatch enumerated = new CountDownLatch(1);
    /** Held while the enumerator handles a message, so that a reader gets its splits and their end together. */
    final Object handling = new Object();
    /** From a snapshot until the node asks for more, readers take nothing from their server, because the job may stop there. */
    volatile boolean paused;
    volatile boolean closed;

    private final List<ReaderRun> readers = new ArrayList<>();
    private final Set<Integer> registered = ConcurrentHashMap.newKeySet();
    private final BlockingQueue<Frame> pages = new ArrayBlockingQueue<>(4);
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    /** The IDs of the restored splits that no reader has got again. */
    private final Set<String> returned = ConcurrentHashMap.newKeySet();
    /** The readers whose end of splits waits for the end of run; null afterwards. The monitor of returned guards it. */
    private Set<Integer> heldEnds = new TreeSet<>();
    private volatile boolean hasAssigned;
    private final int parallelism;
    private volatile Frame position;
    private Frame fetched;
    private volatile boolean wantsPosition;
    private boolean ended;
    private long snapshot;

    /** Reports whether a source has one split, which says nothing of what was read. */
    static boolean isSingleSplit(Object source) {
        for (Class<?> type = source.getClass(); type != null; type = type.getSuperclass()) {
            if (type.getSimpleName().equals("AbstractSingleSplitSource")) return true;
        }
        return false;
    }

    SourceRun(SeaTunnelSource<SeaTunnelRow, SourceSplit, Serializable> original, List<CatalogTable> tables, Frame in) throws Exception {
        byte[] serialized = Api.serialize(original);
        source = Api.deserialize(serialized);
        int asked = in.getInt();
        parallelism = source instanceof SupportParallelism ? asked : 1;
        boolean mayRound = in.getBoolean();
        int pageRows = in.getInt();
        snapshot = in.getLong();
        for (int i = 0; i < parallelism; i++) readers.add(new ReaderRun(this, i, Api.deserialize(serialized), new Pager(tables, mayRound, pageRows, pages)));
        byte[] state = in.hasMore() ? in.getBytes() : null;
        enumerator = state == null ? source.createEnumerator(this) : source.restoreEnumerator(this, source.getEnumeratorStateSerializer().deserialize(state));
        enumerator.open();
        returnSplits(in);
        for (ReaderRun reader : readers) {
            reader.reader.open();
            registered.add(reader.index);
            enumerator.registerReader(reader.index);
        }
        start(this::enumerate);
        start(this::coordinate);
        for (ReaderRun reader : readers) start(reader::run);
    }

    /** Gives the saved splits of the readers to the enumerator, which assigns them again. The parallelism may have changed. */
    private void returnSplits(Frame in) throws Exception {
        Map<Integer, List<SourceSplit>> saved = new TreeMap<>();
        while (in.hasMore()) {
            List<SourceSplit> splits = saved.computeIfAbsent(in.getInt() % parallelism, unused -> new ArrayList<>());
            SourceSplit split = source.getSplitSerializer().deserialize(in.getBytes());
            splits.add(split);
            returned.add(String.valueOf(split.splitId()));
        }
        saved.forEach((reader, splits) -> enumerator.addSplitsBack(splits, reader));
    }

    /** A restored enumerator of Paimon signals the end at once. It assigns its returned splits only when more come back. */
    private void enumerate() throws Exception {
        enumerator.run();
        handle(() -> {
            Set<Integer> ending;
            synchronized (returned) {
                ending = new TreeSet<>(heldEnds);
            }
            for (int reader : ending) {
                if (!returned.isEmpty()) enumerator.addSplitsBack(new ArrayList<>(), reader);
            }
            synchronized (returned) {
                ending = heldEnds;
                heldEnds = null;
            }
            if (ending.size() == parallelism) checkAllRead();
            ending.forEach(this::signalNoMoreSplits);
        });
        enumerated.countDown();
    }

    /** Reports whether the end of a reader's splits has to wait for the returned ones. */
    private boolean holdEnd(int reader) {
        synchronized (returned) {
            if (heldEnds == null || returned.isEmpty()) return false;
            heldEnds.add(reader);
            return true;
        }
    }

    private void checkAllRead() {
        if (returned.isEmpty() || isSingleSplit(source)) return;
        if (hasAssigned && enumerator.currentUnassignedSplitSize() == 0) return; // the splits have got other IDs
        throw new Host.Refusal("it has ended without reading the splits of the checkpoint; start the job anew into an empty target");
    }

    private void start(Host.Action work) {
        new Thread(() -> {
            try {
                work.run();
            } catch (Throwable thrown) {
                fail(thrown);
            }
        }).start();
    }

    /** Fails the source, even if the connector catches the exception that this returns. */
    RuntimeException fail(Throwable cause) {
        failure.compareAndSet(null, cause);
        return new IllegalStateException(cause);
    }

    /** Returns the next page, which is empty if no rows have come for a moment. */
    Frame fetch(boolean requestsPosition) throws Throwable {
        if (fetched != null && fetched == position) paused = false;
        if (requestsPosition) wantsPosition = true;
        fetched = null;
        for (int waited = 0; fetched == null && waited < FETCH_MILLIS; waited += LINGER_MILLIS) {
            if (waited > 0) readers.forEach(reader -> reader.pager.offer());
            fetched = pages.poll(LINGER_MILLIS, TimeUnit.MILLISECONDS);
            if (failure.get() != null) throw failure.get();
        }
        return fetched == null ? Frame.response() : fetched;
    }

    private void coordinate() throws Exception {
        while (!closed) {
            handle(messages.poll(LINGER_MILLIS, TimeUnit.MILLISECONDS));
            boolean isDue = wantsPosition || readersHaveEnded();
            if (isDue && !ended && !closed && enumerated.getCount() == 0) betweenPolls(this::takeSnapshot);
        }
    }

    private void handle(Host.Action message) throws Exception {
        synchronized (handling) {
            if (message != null) message.run();
        }
    }

    private boolean readersHaveEnded() {
        return readers.stream().allMatch(reader -> reader.ended);
    }

    /** Holds all readers during an action. The checkpoint lock is not enough, because some readers ignore it. */
    private void betweenPolls(Host.Action action) throws Exception {
        for (ReaderRun reader : readers) reader.turn.lock();
        action.run(); // after a failure, the readers stay held
        for (ReaderRun reader : readers) reader.turn.unlock();
    }

    private boolean hasMessages() {
        return !messages.isEmpty() || readers.stream().anyMatch(reader -> !reader.messages.isEmpty());
    }

    private void deliverAll() throws Exception {
        while (hasMessages()) {
            handle(messages.poll());
            for (ReaderRun reader : readers) reader.deliver();
        }
    }

    private void takeSnapshot() throws Exception {
        Frame state;
        do { // a timer of the enumerator may assign a split meanwhile, which would be in neither state
            deliverAll();
            ended = readersHaveEnded();
            if (ended) checkAllRead();
            snapshot++;
            state = Frame.response().putLong(ended ? Pager.END : Pager.POSITION).putLong(snapshot);
            synchronized (this) {
                Serializable own = enumerator.snapshotState(snapshot);
                state.putBytes(own == null ? null : source.getEnumeratorStateSerializer().serialize(own));
                for (ReaderRun reader : readers) reader.saveSplits(snapshot, state);
            }
        } while (readers.stream().anyMatch(reader -> !reader.messages.isEmpty()));
        wantsPosition = false;
        paused = true;
        position = state;
        pages.put(state);
    }

    /** Confirms a snapshot unless there is a newer one, which readers of change logs would acknowledge instead. */
    void complete(long id) {
        messages.add(() -> {
            if (id != snapshot) return;
            enumerator.notifyCheckpointComplete(id);
            for (ReaderRun reader : readers) reader.messages.add(() -> reader.reader.notifyCheckpointComplete(id));
        });
    }

    /** Closes a source that is paused, after the last confirmation. */
    void close() throws Throwable {
        CountDownLatch stopped = new CountDownLatch(1);
        messages.add(() -> {
            closed = true;
            stopped.countDown();
        });
        while (!stopped.await(LINGER_MILLIS, TimeUnit.MILLISECONDS)) {
            if (failure.get() != null) throw failure.get();
        }
        betweenPolls(() -> {
            deliverAll();
            for (ReaderRun reader : readers) reader.reader.close();
            enumerator.close();
        });
    }

    @Override
    public int currentParallelism() {
        return parallelism;
    }

    @Override
    public Set<Integer> registeredReaders() {
        return new HashSet<>(registered);
    }

    @Override
    public void assignSplit(int index, List<SourceSplit> splits) {
        if (splits.isEmpty() && holdEnd(index)) return;
        try {
            Serializer<SourceSplit> serializer = source.getSplitSerializer();
            List<SourceSplit> copies = new ArrayList<>();
            for (SourceSplit split : splits) {
                copies.add(serializer.deserialize(serializer.serialize(split)));
                returned.remove(String.valueOf(split.splitId()));
                hasAssigned = true;
            }
            ReaderRun reader = readers.get(index);
            reader.messages.add(() -> reader.addSplits(copies));
        } catch (Exception thrown) {
            throw fail(thrown);
        }
    }

    @Override
    public void signalNoMoreSplits(int index) {
        assignSplit(index, Collections.emptyList());
    }

    @Override
    public void sendEventToSourceReader(int index, SourceEvent event) {
        ReaderRun reader = readers.get(index);
        SourceEvent copy = copyOf(event);
        reader.messages.add(() -> reader.reader.handleSourceEvent(copy));
    }

    /** Copies an event, whose sender may change it while it waits. */
    SourceEvent copyOf(SourceEvent event) {
        try {
            return Api.deserialize(Api.serialize(event));
        } catch (Exception thrown) {
            throw fail(thrown);
        }
    }
}
