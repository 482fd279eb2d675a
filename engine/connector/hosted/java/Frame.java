package seikan;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Frame reads or writes the values of one message, as package jvm defines them. */
final class Frame {
    static final int HEADER_BYTES = 8;

    final char operation;
    ByteBuffer buffer;

    /** Begins a message. */
    Frame(char operation) {
        this.operation = operation;
        buffer = ByteBuffer.allocate(1024).putLong(0).put((byte) operation);
    }

    /** Reads a message without its header. */
    Frame(byte[] body) {
        buffer = ByteBuffer.wrap(body);
        operation = (char) buffer.get();
    }

    static Frame response() {
        return new Frame('K');
    }

    boolean isEmpty() {
        return buffer.position() == HEADER_BYTES + 1;
    }

    private ByteBuffer begin(char tag, int size) {
        if (buffer.remaining() <= size) {
            buffer.flip();
            buffer = ByteBuffer.allocate(2 * buffer.limit() + size + 1).put(buffer);
        }
        return buffer.put((byte) tag);
    }

    Frame putNull() {
        begin('0', 0);
        return this;
    }

    Frame putLong(long value) {
        begin('i', 8).putLong(value);
        return this;
    }

    Frame putBoolean(boolean value) {
        return putLong(value ? 1 : 0);
    }

    Frame putBytes(byte[] value) {
        if (value == null) return putNull();
        begin('B', 4 + value.length).putInt(value.length).put(value);
        return this;
    }

    Frame putText(String value) {
        return putBytes(value == null ? null : value.getBytes(StandardCharsets.UTF_8));
    }

    void putTexts(List<?> values) {
        putLong(values.size());
        for (Object value : values) putText(String.valueOf(value));
    }

    boolean hasMore() {
        return buffer.hasRemaining();
    }

    char nextTag() {
        return (char) buffer.get(buffer.position());
    }

    /** Skips the next value if it is null. */
    boolean skipNull() {
        if (nextTag() != '0') return false;
        buffer.get();
        return true;
    }

    long getLong() {
        buffer.get();
        return buffer.getLong();
    }

    int getInt() {
        return (int) getLong();
    }

    boolean getBoolean() {
        return getLong() != 0;
    }

    byte[] getBytes() {
        if (buffer.get() == '0') return null;
        byte[] value = new byte[buffer.getInt()];
        buffer.get(value);
        return value;
    }

    String getText() {
        byte[] value = getBytes();
        return value == null ? null : new String(value, StandardCharsets.UTF_8);
    }

    List<String> getTexts() {
        List<String> values = new ArrayList<>();
        for (int n = getInt(); n > 0; n--) values.add(getText());
        return values;
    }
}
