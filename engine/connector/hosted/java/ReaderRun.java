package seikan;

import java.io.Serializable;
import java.lang.reflect.Method;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.seatunnel.api.source.*;
import org.apache.seatunnel.api.table.type.SeaTunnelRow;

/** ReaderRun polls one reader in its own thread, and is the reader's context. */
final class ReaderRun extends Api.Services implements SourceReader.Context {
    private static final int IDLE_MILLIS = 20;
    /** How long the first poll waits for the enumerator, which usually assigns all splits at once but may wait for a reader. */
    private static final int HEAD_START_SECONDS = 5;

    final int index;
    final SourceReader<SeaTunnelRow, SourceSplit> reader;
    final Pager pager;
    final Queue<Host.Action> messages = new ConcurrentLinkedQueue<>();
    /** Held during each call of the reader. */
    final ReentrantLock turn = new ReentrantLock(true);
    volatile boolean ended;

    private final SourceRun owner;
    private final Object checkpointLock = new Object();
    private volatile boolean signaledEnd;
    private volatile boolean collected;

    ReaderRun(SourceRun owner, int index, SeaTunnelSource<SeaTunnelRow, SourceSplit, Serializable> source, Pager pager) throws Exception {
        this.owner = owner;
        this.index = index;
        this.pager = pager;
        reader = source.createReader(this);
    }

    @SuppressWarnings("unchecked")
    void run() throws Exception {
        Collector<SeaTunnelRow> collector = Api.proxy(Collector.class, this::collect);
        owner.enumerated.await(HEAD_START_SECONDS, TimeUnit.SECONDS);
        while (!owner.closed) {
            turn.lock();
            collected = false;
            deliver();
            if (!ended && !owner.paused) poll(collector);
            turn.unlock(); // not after a failure, which must prevent any further snapshot
            if (!collected) Thread.sleep(IDLE_MILLIS);
        }
    }

    private void poll(Collector<SeaTunnelRow> collector) throws Exception {
        do {
            collected = false;
            reader.pollNext(collector);
        } while (collected && pager.isWithinUpdate() && !signaledEnd);
        ended = signaledEnd; // only now, because some readers also signal their end when they fail
    }

    /** Implements Collector, whose type of schema changes differs between releases. */
    private Object collect(Object self, Method method, Object[] args) {
        if (args != null && args[0] instanceof SeaTunnelRow) {
            try {
                pager.add((SeaTunnelRow) args[0]);
            } catch (Exception thrown) {
                throw owner.fail(thrown);
            }
            collected = true;
            return null;
        }
        switch (method.getName()) {
            case "getCheckpointLock":
                return checkpointLock;
            case "isEmptyThisPollNext":
                return !collected;
            case "resetEmptyThisPollNext":
            case "markSchemaChangeBeforeCheckpoint":
            case "markSchemaChangeAfterCheckpoint":
                return null;
            case "collect":
                throw owner.fail(args[0] == null ? new Host.Refusal("it has delivered null instead of a row") : schemaChange(args[0]));
            default:
                throw owner.fail(new Host.Refusal("it calls Collector." + method.getName() + ", which Seikan lacks; use an earlier release"));
        }
    }

    private static Host.Refusal schemaChange(Object event) {
        try {
            return new Host.Refusal('Y', "table " + event.getClass().getMethod("tablePath").invoke(event));
        } catch (ReflectiveOperationException unnamed) {
            return new Host.Refusal('Y', event.getClass().getSimpleName());
        }
    }

    void deliver() throws Exception {
        if (messages.isEmpty()) return;
        synchronized (owner.handling) {
            while (!messages.isEmpty()) messages.remove().run();
        }
    }

    void addSplits(List<SourceSplit> splits) {
        if (splits.isEmpty()) {
            reader.handleNoMoreSplits();
            return;
        }
        if (ended && !SourceRun.isSingleSplit(owner.source)) throw new IllegalStateException("a reader got a split after its end");
        reader.addSplits(splits);
    }

    /** Queues the reader's rows, and writes the splits that it has left. */
    void saveSplits(long snapshot, Frame out) throws Exception {
        synchronized (checkpointLock) {
            List<SourceSplit> splits = reader.snapshotState(snapshot);
            pager.flush();
            if (ended || splits == null) return;
            for (SourceSplit split : splits) out.putLong(index).putBytes(owner.source.getSplitSerializer().serialize(split));
        }
    }

    @Override
    public int getIndexOfSubtask() {
        return index;
    }

    @Override
    public Boundedness getBoundedness() {
        return owner.source.getBoundedness();
    }

    @Override
    public void signalNoMoreElement() {
        signaledEnd = true;
    }

    @Override
    public void sendSplitRequest() {
        owner.messages.add(() -> owner.enumerator.handleSplitRequest(index));
    }

    /** The rows before the event precede those that another reader delivers because of it. */
    @Override
    public void sendSourceEventToEnumerator(SourceEvent event) {
        SourceEvent copy = owner.copyOf(event);
        try {
            if (!pager.isWithinUpdate()) pager.flush();
        } catch (InterruptedException thrown) {
            throw owner.fail(thrown);
        }
        owner.messages.add(() -> owner.enumerator.handleSourceEvent(index, copy));
    }
}
