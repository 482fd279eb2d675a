package seikan;

import java.io.IOException;
import java.util.*;
import org.apache.seatunnel.api.serialization.Serializer;
import org.apache.seatunnel.api.sink.*;

/** TableCommitter runs both kinds of committer of one table. */
final class TableCommitter {
    private final Serializer<Object> serializer;
    private final SinkCommitter<Object> single;
    private final SinkAggregatedCommitter<Object, Object> aggregated;
    private final Runnable freeResources;

    static byte[] serialize(SeaTunnelSink<?, ?, Object, ?> sink, Object info) throws IOException {
        Serializer<Object> serializer = sink.getCommitInfoSerializer().orElse(null);
        return serializer == null ? Api.serialize(info) : serializer.serialize(info);
    }

    TableCommitter(byte[] serializedSink) throws Exception {
        SeaTunnelSink<?, ?, Object, Object> sink = Api.deserialize(serializedSink);
        serializer = sink.getCommitInfoSerializer().orElse(null);
        single = sink.createCommitter().orElse(null);
        aggregated = sink.createAggregatedCommitter().orElse(null);
        if (aggregated != null) Api.callIfPresent(SinkAggregatedCommitter.class, aggregated, "init");
        freeResources = Api.provideResources(aggregated);
    }

    /** Commits what all writers have prepared for one checkpoint. */
    void commit(Frame in) throws Exception {
        if (single == null && aggregated == null) throw new Host.Refusal("rows are staged, but its present options give it no committer");
        boolean inDoubt = in.getBoolean();
        List<Object> infos = new ArrayList<>();
        while (in.hasMore()) infos.add(serializer == null ? Api.deserialize(in.getBytes()) : serializer.deserialize(in.getBytes()));
        if (single != null) single.commit(new ArrayList<>(infos)); // some return their input on success
        if (aggregated == null) return;
        List<Object> combined = new ArrayList<>(Collections.singletonList(aggregated.combine(infos)));
        List<Object> failed = inDoubt ? aggregated.restoreCommit(combined) : aggregated.commit(combined);
        if (failed != null && !failed.isEmpty()) throw new IOException("the committer reports a failure");
    }

    void close() throws IOException {
        if (aggregated != null) aggregated.close();
        freeResources.run();
    }
}
