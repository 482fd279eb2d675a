package seikan;

import java.lang.reflect.Array;
import java.math.*;
import java.nio.*;
import java.time.*;
import java.util.*;
import org.apache.seatunnel.api.table.catalog.Column;
import org.apache.seatunnel.api.table.type.*;

/** Encoder writes the values of one column of a source, as values.go describes. It throws a RuntimeException if one does not fit. */
final class Encoder {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private interface Writer {
        void write(Object value, Frame out);
    }

    /** TooPrecise is the exception for a value that rounding would make fit. */
    static final class TooPrecise extends RuntimeException {}

    private final boolean mayRound;
    private final long nanosPerUnit;
    private final Writer writer;
    private boolean rounded;

    Encoder(Column column, boolean mayRound) throws Exception {
        this.mayRound = mayRound;
        nanosPerUnit = Tables.hasNanos(column) ? 1 : 1000;
        writer = nullable(column.getDataType());
    }

    /** Writes a value, and reports whether it was rounded. */
    boolean write(Object value, Frame out) {
        rounded = false;
        writer.write(value, out);
        return rounded;
    }

    private Writer nullable(SeaTunnelDataType<?> type) throws Exception {
        Writer present = writerOf(type);
        return (value, out) -> {
            if (value == null) out.putNull();
            else present.write(value, out);
        };
    }

    private Writer writerOf(SeaTunnelDataType<?> type) throws Exception {
        switch (type.getSqlType().name()) {
            case "NULL": return (value, out) -> require(false);
            case "STRING": return (value, out) -> out.putText(text(value));
            case "BYTES": return (value, out) -> out.putBytes(value instanceof ByteBuffer ? bytes(value) : (byte[]) value);
            case "BOOLEAN": return (value, out) -> out.putBoolean((Boolean) value);
            case "TINYINT": return integer(Byte.MAX_VALUE);
            case "SMALLINT": return integer(Short.MAX_VALUE);
            case "INT": return integer(Integer.MAX_VALUE);
            case "BIGINT": return integer(Long.MAX_VALUE);
            case "FLOAT": return (value, out) -> out.putLong(Float.floatToIntBits(single(value)));
            case "DOUBLE": return (value, out) -> out.putLong(Double.doubleToLongBits(value instanceof Float ? (Float) value : (Double) value));
            case "DECIMAL": return decimal(((DecimalType) type).getPrecision(), ((DecimalType) type).getScale());
            case "DATE": return (value, out) -> out.putLong(Math.toIntExact(((LocalDate) value).toEpochDay()));
            case "TIME": return (value, out) -> out.putLong(units(0, ((LocalTime) value).toNanoOfDay()));
            case "TIMESTAMP": return (value, out) -> putInstant(((LocalDateTime) value).atOffset(ZoneOffset.UTC), out);
            case "TIMESTAMP_TZ": return (value, out) -> putInstant((OffsetDateTime) value, out);
            case "ARRAY": return array(nullable(Tables.elementOf(type)));
            case "MAP": return map(writerOf(((MapType<?, ?>) type).getKeyType()), nullable(((MapType<?, ?>) type).getValueType()));
            case "ROW": return row((SeaTunnelRowType) type);
            case "BINARY_VECTOR": return (value, out) -> out.putBytes(bytes(value));
            case "FLOAT_VECTOR": return Encoder::putFloats;
            case "FLOAT16_VECTOR":
            case "BFLOAT16_VECTOR": return Encoder::putShorts;
            case "SPARSE_FLOAT_VECTOR": return map(writerOf(BasicType.INT_TYPE), writerOf(BasicType.FLOAT_TYPE));
            default: throw new Host.Refusal("the type " + type + " is not supported");
        }
    }

    private static void require(boolean fits) {
        if (!fits) throw new IllegalArgumentException();
    }

    private void noteRounding() {
        if (!mayRound) throw new TooPrecise();
        rounded = true;
    }

    /** Refuses half of a surrogate pair, which UTF-8 would replace by a question mark. */
    private static String text(Object value) {
        require(value instanceof CharSequence || value instanceof UUID || value instanceof Number || value instanceof Character);
        String text = value.toString();
        for (int i = 0; i < text.length(); i++) {
            if (!Character.isSurrogate(text.charAt(i))) continue;
            require(Character.isSupplementaryCodePoint(text.codePointAt(i)));
            i++;
        }
        return text;
    }

    private static BigDecimal exact(Object number) {
        return number instanceof BigDecimal ? (BigDecimal) number : new BigDecimal(((Number) number).toString());
    }

    private static Writer integer(long max) {
        return (value, out) -> {
            boolean isPlain = value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte;
            long number = isPlain ? ((Number) value).longValue() : exact(value).longValueExact();
            require(-max - 1 <= number && number <= max);
            out.putLong(number);
        };
    }

    private static float single(Object value) {
        float single = ((Number) value).floatValue();
        require(value instanceof Float || Double.compare(single, (Double) value) == 0);
        return single;
    }

    private Writer decimal(int precision, int scale) {
        boolean isText = precision < 1 || precision > 38 || scale < 0 || scale > precision; // as in tables.go
        if (isText) return (value, out) -> out.putText(exact(value).toPlainString());
        return (value, out) -> {
            BigDecimal scaled = exact(value).setScale(scale, RoundingMode.HALF_UP);
            require(scaled.precision() <= precision);
            if (scaled.compareTo(exact(value)) != 0) noteRounding();
            BigInteger digits = scaled.unscaledValue();
            out.putLong(digits.shiftRight(64).longValue()).putLong(digits.longValue());
        };
    }

    private long units(long seconds, long nanos) {
        if (nanos % nanosPerUnit != 0) noteRounding();
        return Math.addExact(Math.multiplyExact(seconds, NANOS_PER_SECOND / nanosPerUnit), nanos / nanosPerUnit);
    }

    private void putInstant(OffsetDateTime at, Frame out) {
        out.putLong(units(at.toEpochSecond(), at.getNano()));
    }

    private static Writer array(Writer element) {
        return (value, out) -> {
            Object array = value instanceof Collection ? ((Collection<?>) value).toArray() : value;
            int length = Array.getLength(array);
            out.putLong(length);
            for (int i = 0; i < length; i++) element.write(Array.get(array, i), out);
        };
    }

    private static Writer map(Writer keys, Writer values) {
        return (value, out) -> {
            Map<?, ?> map = (Map<?, ?>) value;
            out.putLong(map.size());
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                keys.write(Objects.requireNonNull(entry.getKey()), out);
                values.write(entry.getValue(), out);
            }
        };
    }

    private Writer row(SeaTunnelRowType type) throws Exception {
        Writer[] fields = new Writer[type.getTotalFields()];
        for (int i = 0; i < fields.length; i++) fields[i] = nullable(type.getFieldType(i));
        return (value, out) -> {
            SeaTunnelRow row = (SeaTunnelRow) value;
            require(row.getArity() == fields.length);
            out.putLong(fields.length);
            for (int i = 0; i < fields.length; i++) fields[i].write(row.getField(i), out);
        };
    }

    private static byte[] bytes(Object buffer) {
        byte[] bytes = new byte[((ByteBuffer) buffer).remaining()];
        ((ByteBuffer) buffer).duplicate().get(bytes);
        return bytes;
    }

    private static void putFloats(Object vector, Frame out) {
        require(((ByteBuffer) vector).remaining() % 4 == 0);
        IntBuffer bits = ((ByteBuffer) vector).asIntBuffer();
        out.putLong(bits.remaining());
        while (bits.hasRemaining()) out.putLong(bits.get());
    }

    private static void putShorts(Object vector, Frame out) {
        ByteBuffer copy = ByteBuffer.wrap(bytes(vector)).order(ByteOrder.LITTLE_ENDIAN);
        copy.asShortBuffer().put(((ByteBuffer) vector).asShortBuffer());
        out.putBytes(copy.array());
    }
}
