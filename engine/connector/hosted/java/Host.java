package seikan;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.Stream;

/**
 * Host runs one connector of SeaTunnel for Seikan. Its arguments are its temporary folder, the kind and name of the plugin, and the jars.
 * An instance is a session with its own thread. wire.go describes the operations. After a change, run build-jar.sh.
 */
public final class Host {
    private static final int LEASE_EXPIRED = 75;
    /** A JVM that has only planned a job has no lease. The node ends it earlier, unless the node is frozen. */
    private static final int IDLE_SECONDS = 15;
    private static OutputStream responses;

    /** Action is a call of the connector. */
    interface Action {
        void run() throws Exception;
    }

    /** Refusal is a failure that no retry can fix. Its message has no values of rows. */
    static final class Refusal extends RuntimeException {
        final char operation;

        Refusal(char operation, String message) {
            super(message);
            this.operation = operation;
        }

        Refusal(String message) {
            this('R', message);
        }
    }

    public static void main(String[] args) throws Exception {
        responses = new FileOutputStream("/dev/fd/3"); // connectors and the JVM print to the standard output
        DataInputStream requests = new DataInputStream(System.in);
        System.setIn(new ByteArrayInputStream(new byte[0]));
        try {
            Thread.currentThread().setContextClassLoader(new PluginLoader(Arrays.copyOfRange(args, 3, args.length)));
            Log.install();
            Subjects.install(Thread.currentThread().getContextClassLoader());
            Plugin plugin = new Plugin(args[1].equals("source"), args[2]);
            responses.write(0);
            serve(requests, plugin);
        } catch (LinkageError failure) {
            System.err.println(failure);
        } finally {
            try (Stream<Path> files = Files.walk(Paths.get(args[0]))) {
                files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
            } finally {
                Runtime.getRuntime().halt(1); // a shutdown hook could write rows
            }
        }
    }

    /** Reads requests until the node ends. It never waits for the connector. */
    private static void serve(DataInputStream requests, Plugin plugin) throws IOException {
        Map<Integer, Host> sessions = new HashMap<>();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        Future<?> expiry = new CompletableFuture<>();
        Future<?> idleness = new CompletableFuture<>();
        while (true) {
            int id = requests.readInt();
            byte[] body = new byte[requests.readInt()];
            requests.readFully(body);
            Frame request = new Frame(body);
            if (id == 0) {
                expiry.cancel(false);
                expiry = timer.schedule(() -> Runtime.getRuntime().halt(LEASE_EXPIRED), request.getLong(), TimeUnit.MILLISECONDS);
                continue;
            }
            idleness.cancel(false);
            Host session = sessions.computeIfAbsent(id, unused -> new Host(plugin));
            if (request.operation == 'Z') {
                sessions.remove(id).thread.shutdown();
                if (sessions.isEmpty()) idleness = timer.schedule(() -> Runtime.getRuntime().halt(0), IDLE_SECONDS, TimeUnit.SECONDS);
                continue;
            }
            session.thread.execute(() -> send(id, session.answer(request)));
        }
    }

    static synchronized void send(int session, Frame frame) {
        int size = frame.buffer.position();
        frame.buffer.putInt(0, session).putInt(4, size - Frame.HEADER_BYTES);
        try {
            responses.write(frame.buffer.array(), 0, size);
        } catch (IOException ignored) { // the node has ended, which serve notices
        }
    }

    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final Plugin plugin;
    private final List<TableWriter> writers = new ArrayList<>();
    private SourceRun source;
    private TableCommitter committer;

    private Host(Plugin plugin) {
        this.plugin = plugin;
    }

    private Frame answer(Frame request) {
        try {
            return perform(request);
        } catch (Refusal refusal) {
            return new Frame(refusal.operation).putText(refusal.getMessage());
        } catch (Throwable failure) {
            List<Throwable> causes = Log.causes(failure);
            boolean isInstallation = causes.stream().anyMatch(Host::isOfInstallation);
            String root = causes.get(causes.size() - 1).getClass().getName();
            return new Frame('E').putText(root).putText(Log.describe(failure)).putBoolean(isInstallation);
        }
    }

    private static boolean isOfInstallation(Throwable cause) {
        boolean lacksDriver = cause instanceof java.sql.SQLException && String.valueOf(cause.getMessage()).startsWith("No suitable driver");
        return lacksDriver || cause instanceof LinkageError || cause instanceof ClassNotFoundException;
    }

    private Frame perform(Frame in) throws Throwable {
        Frame out = Frame.response();
        switch (in.operation) {
            case 'D':
                plugin.describeOptions(out);
                return out;
            case 'S':
                plugin.describeSource(in, out);
                return out;
            case 'O':
                source = new SourceRun(plugin.source, plugin.tables, in);
                return out;
            case 'F':
                return source.fetch(in.getBoolean());
            case 'N':
                source.complete(in.getLong());
                return out;
            case 'V':
                plugin.checkSink(in);
                return out;
            case 'M':
                plugin.prepareSink(in, out);
                return out;
            case 'T':
                writers.add(new TableWriter(in));
                return out;
            case 'W':
                return out.putBoolean(writers.get(in.getInt()).write(in));
            case 'P':
                writers.get(in.getInt()).prepare(in.getLong(), in.getBoolean(), out);
                return out;
            case 'I':
                committer = new TableCommitter(in.getBytes());
                return out;
            case 'C':
                committer.commit(in);
                return out;
            case 'X':
                if (source != null) source.close();
                if (committer != null) committer.close();
                for (TableWriter writer : writers) writer.close();
                return out;
            default:
                throw new Refusal("unknown operation " + in.operation);
        }
    }
}
