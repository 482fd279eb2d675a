import java.io.IOException;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import org.apache.seatunnel.api.sink.*;
import org.apache.seatunnel.api.source.*;
import org.apache.seatunnel.api.table.type.*;
import org.apache.seatunnel.shade.com.typesafe.config.Config;

/** Legacy has a source and a sink without factories. The source has a row with every type, and a row of nulls. */
@SuppressWarnings({"deprecation", "unchecked", "rawtypes"})
public class Legacy {
    static final Object[][] COLUMNS = {
        {BasicType.STRING_TYPE, "\u00e4\ud83d\ude00"}, {BasicType.BOOLEAN_TYPE, true}, {BasicType.BYTE_TYPE, Byte.MIN_VALUE},
        {BasicType.SHORT_TYPE, Short.MAX_VALUE}, {BasicType.INT_TYPE, -1}, {BasicType.LONG_TYPE, Long.MIN_VALUE},
        {BasicType.FLOAT_TYPE, -1.5f}, {BasicType.DOUBLE_TYPE, 0.1}, {new DecimalType(38, 2), new BigDecimal("-123456789012345678901234567890.12")},
        {PrimitiveByteArrayType.INSTANCE, new byte[] {0, -1}}, {LocalTimeType.LOCAL_DATE_TYPE, LocalDate.of(1, 1, 1)},
        {LocalTimeType.LOCAL_TIME_TYPE, LocalTime.parse("23:59:59.000001")},
        {LocalTimeType.LOCAL_DATE_TIME_TYPE, LocalDateTime.parse("1969-12-31T23:59:59.999999")},
        {ArrayType.INT_ARRAY_TYPE, new Integer[] {1, null}}, {ArrayType.LOCAL_DATE_ARRAY_TYPE, new LocalDate[] {LocalDate.of(2024, 2, 29)}},
        {new DecimalArrayType(new DecimalType(3, 1)), new BigDecimal[] {new BigDecimal("-0.5")}},
        {new MapType<>(BasicType.STRING_TYPE, BasicType.LONG_TYPE), Map.of("k", 7L)},
        {new SeaTunnelRowType(new String[] {"x"}, new SeaTunnelDataType[] {BasicType.STRING_TYPE}), new SeaTunnelRow(new Object[] {""})},
        {BasicType.VOID_TYPE, null}, {VectorType.VECTOR_FLOAT_TYPE, ByteBuffer.allocate(4).putFloat(0, 0.25f)},
        {VectorType.VECTOR_BINARY_TYPE, ByteBuffer.wrap(new byte[] {5})}, {VectorType.VECTOR_FLOAT16_TYPE, ByteBuffer.wrap(new byte[] {0x3c, 0})},
        {VectorType.VECTOR_BFLOAT16_TYPE, ByteBuffer.wrap(new byte[] {0x40, 0})}, {VectorType.VECTOR_SPARSE_FLOAT_TYPE, Map.of(3, 0.5f)},
    };

    static Object[] values() { return Arrays.stream(COLUMNS).map(column -> column[1]).toArray(); }

    public static class Source implements SeaTunnelSource {
        public String getPluginName() { return "Legacy"; }
        public void prepare(Config options) {}
        public Boundedness getBoundedness() { return Boundedness.BOUNDED; }
        public SourceSplitEnumerator restoreEnumerator(SourceSplitEnumerator.Context context, java.io.Serializable state) { return null; }

        public SeaTunnelRowType getProducedType() {
            String[] names = new String[COLUMNS.length];
            Arrays.setAll(names, i -> "c" + i);
            return new SeaTunnelRowType(names, Arrays.stream(COLUMNS).map(column -> column[0]).toArray(SeaTunnelDataType[]::new));
        }

        public SourceSplitEnumerator createEnumerator(SourceSplitEnumerator.Context context) {
            Class<?>[] types = {SourceSplitEnumerator.class};
            return (SourceSplitEnumerator) Proxy.newProxyInstance(getClass().getClassLoader(), types, (self, call, args) -> null);
        }

        public SourceReader createReader(SourceReader.Context context) {
            return (SourceReader) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {SourceReader.class}, (self, call, args) -> {
                if (!call.getName().equals("pollNext")) return null;
                ((Collector) args[0]).collect(new SeaTunnelRow(values()));
                ((Collector) args[0]).collect(new SeaTunnelRow(COLUMNS.length));
                context.signalNoMoreElement();
                return null;
            });
        }
    }

    /** Sink writes only when it is closed. It empties its file when it is created, and only logs that it cannot write. */
    public static class Sink implements SeaTunnelSink<SeaTunnelRow, Void, Void, Void> {
        String path;
        String password;

        public String getPluginName() { return "Legacy"; }
        public void setTypeInfo(SeaTunnelRowType type) { Numbers.require(path != null, "prepare precedes setTypeInfo"); }

        public void prepare(Config options) {
            path = options.getString("path");
            password = options.hasPath("password") ? options.getString("password") : "";
            new java.io.File(path).delete();
        }

        public SinkWriter<SeaTunnelRow, Void, Void> createWriter(SinkWriter.Context context) {
            List<String> lines = new ArrayList<>();
            return new SinkWriter<>() {
                public Optional<Void> prepareCommit() { return Optional.empty(); }
                public void abortPrepare() {}

                public void write(SeaTunnelRow row) {
                    boolean hasAllTypes = Arrays.deepEquals(row.getFields(), values());
                    lines.add(row.getRowKind().shortString() + (hasAllTypes ? " all types" : Arrays.deepToString(row.getFields())));
                }

                public void close() {
                    try {
                        Files.write(Paths.get(path), lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                    } catch (IOException failure) {
                        org.slf4j.LoggerFactory.getLogger(Legacy.class).error("dropped {} with login {}", lines, password, failure);
                    }
                }
            };
        }
    }
}
