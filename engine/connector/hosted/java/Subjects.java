package seikan;

import java.io.*;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.security.AccessControlContext;
import javax.security.auth.Subject;

/**
 * Subjects lets old versions of Hadoop, such as SeaTunnel's 3.1.4, run on Java 23 and later. They ask for the current user with
 * Subject.getSubject, which throws there, so they cannot even open a local file. That one call is redirected to this class.
 */
public final class Subjects {
    private static final String CALLER = "org/apache/hadoop/security/UserGroupInformation.class";
    private static final String NEIGHBOR = "org.apache.hadoop.security.AccessControlException";
    // Tags of the constant pool: JVM specification, 4.4.
    private static final int UTF8 = 1, LONG = 5, DOUBLE = 6, CLASS = 7, METHOD = 10;
    /** The bytes after each tag. A text follows those of UTF8. */
    private static final int[] SIZES = {0, 2, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2};
    private static final int POOL_COUNT_AT = 8;
    private static Method current;

    private Subjects() {}

    /** Replaces Subject.getSubject. */
    public static Subject getSubject(AccessControlContext unused) throws ReflectiveOperationException {
        return (Subject) current.invoke(null);
    }

    /** Defines the changed class if the JVM needs it and the loader has Hadoop. It must run before any code of the connector. */
    static void install(ClassLoader loader) throws IOException {
        try {
            define(loader);
        } catch (ReflectiveOperationException | LinkageError incomplete) { // a connector that uses this Hadoop fails with its own error
            System.err.println("cannot adapt Hadoop to this Java: " + Log.describe(incomplete));
        }
    }

    private static void define(ClassLoader loader) throws IOException, ReflectiveOperationException {
        if (loader.getResource(CALLER) == null || hasGetSubject()) return;
        current = Subject.class.getMethod("current"); // by reflection, because Java 8 lacks these methods
        Class<?> neighbor = loader.loadClass(NEIGHBOR);
        Object lookup = MethodHandles.class.getMethod("privateLookupIn", Class.class, MethodHandles.Lookup.class)
            .invoke(null, neighbor, MethodHandles.lookup());
        try (InputStream in = neighbor.getClassLoader().getResourceAsStream(CALLER)) {
            byte[] original = (byte[]) InputStream.class.getMethod("readAllBytes").invoke(in);
            MethodHandles.Lookup.class.getMethod("defineClass", byte[].class).invoke(lookup, redirect(original));
        }
    }

    private static boolean hasGetSubject() {
        try {
            Subject.getSubject(java.security.AccessController.getContext());
            return true;
        } catch (UnsupportedOperationException removed) {
            return false;
        }
    }

    /** Adds this class to the constant pool of a class file, and makes it the owner of Subject.getSubject. */
    private static byte[] redirect(byte[] file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(file);
        int count = bytes.getChar(POOL_COUNT_AT), end = POOL_COUNT_AT + 2;
        int[] entries = new int[count]; // where the content of each begins
        String[] texts = new String[count];
        for (int i = 1; i < count; i++) {
            int tag = file[end++];
            entries[i] = end;
            if (tag == UTF8) {
                texts[i] = new DataInputStream(new ByteArrayInputStream(file, end, file.length - end)).readUTF();
                end += bytes.getChar(end);
            }
            end += SIZES[tag];
            if (tag == LONG || tag == DOUBLE) i++;
        }
        int call = 0;
        for (int at : entries) {
            if (at == 0 || file[at - 1] != METHOD) continue;
            String owner = texts[bytes.getChar(entries[bytes.getChar(at)])], name = texts[bytes.getChar(entries[bytes.getChar(at + 2)])];
            if ("javax/security/auth/Subject".equals(owner) && "getSubject".equals(name)) call = at;
        }
        if (call == 0) return file;
        bytes.putChar(call, (char) (count + 1)).putChar(POOL_COUNT_AT, (char) (count + 2));
        ByteArrayOutputStream changed = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(changed);
        out.write(file, 0, end);
        out.writeByte(UTF8);
        out.writeUTF("seikan/Subjects");
        out.writeByte(CLASS);
        out.writeShort(count);
        out.write(file, end, file.length - end);
        return changed.toByteArray();
    }
}
