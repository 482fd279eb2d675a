package seikan;

import java.lang.reflect.Array;
import java.math.*;
import java.nio.*;
import java.time.*;
import java.util.*;
import org.apache.seatunnel.api.table.type.*;

/** Decoder reads the values of one type for a sink, as values.go describes. */
interface Decoder {
    Object read(Frame in);

    static Decoder of(SeaTunnelDataType<?> type) throws Exception {
        Decoder present = notNull(type);
        return in -> in.skipNull() ? null : present.read(in);
    }

    static Decoder notNull(SeaTunnelDataType<?> type) throws Exception {
        switch (type.getSqlType().name()) {
            case "NULL":
            case "STRING": return Frame::getText;
            case "BYTES": return Frame::getBytes;
            case "BOOLEAN": return Frame::getBoolean;
            case "TINYINT": return in -> (byte) in.getLong();
            case "SMALLINT": return in -> (short) in.getLong();
            case "INT": return Frame::getInt;
            case "BIGINT": return Frame::getLong;
            case "FLOAT": return in -> Float.intBitsToFloat(in.getInt());
            case "DOUBLE": return in -> Double.longBitsToDouble(in.getLong());
            case "DECIMAL": return in -> decimal(in.getLong(), in.getLong(), ((DecimalType) type).getScale());
            case "DATE": return in -> LocalDate.ofEpochDay(in.getLong());
            case "TIME": return in -> LocalTime.ofNanoOfDay(in.getLong());
            case "TIMESTAMP": return Decoder::timestamp;
            case "ARRAY": return array(Tables.elementOf(type));
            case "MAP": return map(of(((MapType<?, ?>) type).getKeyType()), of(((MapType<?, ?>) type).getValueType()));
            case "ROW": return row((SeaTunnelRowType) type);
            case "BINARY_VECTOR": return in -> ByteBuffer.wrap(in.getBytes());
            case "FLOAT_VECTOR": return Decoder::floats;
            case "FLOAT16_VECTOR":
            case "BFLOAT16_VECTOR": return Decoder::shorts;
            case "SPARSE_FLOAT_VECTOR": return map(of(BasicType.INT_TYPE), of(BasicType.FLOAT_TYPE));
            default: throw new Host.Refusal("the type " + type + " is not supported");
        }
    }

    static BigDecimal decimal(long high, long low, int scale) {
        if (high == low >> 63) return BigDecimal.valueOf(low, scale);
        return new BigDecimal(new BigInteger(ByteBuffer.allocate(16).putLong(high).putLong(low).array()), scale);
    }

    /** An instant becomes a local time of the JVM, as it does in SeaTunnel's sources. */
    static LocalDateTime timestamp(Frame in) {
        boolean isInstant = in.nextTag() == 'z';
        long seconds = in.getLong();
        int nanos = in.buffer.getInt();
        if (isInstant) return LocalDateTime.ofInstant(Instant.ofEpochSecond(seconds, nanos), ZoneId.systemDefault());
        return LocalDateTime.ofEpochSecond(seconds, nanos, ZoneOffset.UTC);
    }

    /** The API's arrays of times declare a class that cannot hold their values. */
    static Class<?> classOf(SeaTunnelDataType<?> type) throws Exception {
        return type instanceof ArrayType ? Array.newInstance(classOf(Tables.elementOf(type)), 0).getClass() : type.getTypeClass();
    }

    static Decoder array(SeaTunnelDataType<?> elementType) throws Exception {
        Decoder element = of(elementType);
        Class<?> elementClass = classOf(elementType);
        return in -> {
            Object[] array = (Object[]) Array.newInstance(elementClass, in.getInt());
            for (int i = 0; i < array.length; i++) array[i] = element.read(in);
            return array;
        };
    }

    static Decoder map(Decoder keys, Decoder values) {
        return in -> {
            Map<Object, Object> map = new LinkedHashMap<>();
            int size = in.getInt();
            for (int i = 0; i < size; i++) map.put(keys.read(in), values.read(in));
            if (map.size() != size) throw new Host.Refusal("a map has a key twice; convert the column to text with a transform");
            return map;
        };
    }

    static Decoder row(SeaTunnelRowType type) throws Exception {
        Decoder[] fields = new Decoder[type.getTotalFields()];
        for (int i = 0; i < fields.length; i++) fields[i] = of(type.getFieldType(i));
        return in -> {
            Object[] values = new Object[in.getInt()];
            for (int i = 0; i < values.length; i++) values[i] = fields[i].read(in);
            return new SeaTunnelRow(values);
        };
    }

    static ByteBuffer floats(Frame in) {
        ByteBuffer vector = ByteBuffer.allocate(4 * in.getInt());
        for (int at = 0; at < vector.limit(); at += 4) {
            if (in.skipNull()) throw new Host.Refusal("a vector has a null; filter such rows out with a transform");
            vector.putInt(at, in.getInt());
        }
        return vector;
    }

    static ByteBuffer shorts(Frame in) {
        byte[] bytes = in.getBytes();
        ByteBuffer vector = ByteBuffer.wrap(bytes.clone());
        vector.asShortBuffer().put(ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asShortBuffer());
        return vector;
    }
}
