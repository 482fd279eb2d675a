package seikan;

import java.io.*;
import java.lang.reflect.*;
import org.apache.seatunnel.api.common.metrics.*;
import org.apache.seatunnel.api.event.EventListener;
import org.apache.seatunnel.api.sink.*;

/** Api has the conventions of SeaTunnel's API that sources and sinks share, and reaches the methods that only some releases have. */
final class Api {
    /** Services is the part of all contexts for metrics and events, which the host discards. */
    public static class Services implements Serializable {
        private final MetricsContext metrics = new AbstractMetricsContext() {};

        public MetricsContext getMetricsContext() {
            return metrics;
        }

        public EventListener getEventListener() {
            return proxy(EventListener.class, (self, method, args) -> null);
        }
    }

    private Api() {}

    static ClassLoader loader() {
        return Thread.currentThread().getContextClassLoader();
    }

    static <T> T proxy(Class<T> type, InvocationHandler handler) {
        InvocationHandler withIdentity = (self, method, args) ->
            method.getDeclaringClass() == Object.class ? method.invoke(handler, args) : handler.invoke(self, method, args);
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, withIdentity));
    }

    /** Calls a method of a type, or returns null if this release lacks the method. */
    static <T> Object callIfPresent(Class<T> type, T target, String name, Object... args) throws Exception {
        for (Method method : type.getMethods()) {
            if (method.getName().equals(name) && method.getParameterCount() == args.length) return method.invoke(target, args);
        }
        return null;
    }

    static byte[] serialize(Object value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        }
        return bytes.toByteArray();
    }

    /** Reads the result of serialize. That can run code, so the node sends only bytes that it has sealed. */
    @SuppressWarnings("unchecked")
    static <T> T deserialize(byte[] bytes) throws Exception {
        return (T) new ObjectInputStream(new ByteArrayInputStream(bytes)) {
            @Override
            protected Class<?> resolveClass(ObjectStreamClass type) throws IOException, ClassNotFoundException {
                try {
                    return Class.forName(type.getName(), false, loader());
                } catch (ClassNotFoundException primitive) {
                    return super.resolveClass(type);
                }
            }
        }.readObject();
    }

    /** Gives a writer or committer the resources that it would share with other tables, and returns what frees them. */
    @SuppressWarnings("unchecked")
    static Runnable provideResources(Object user) {
        if (!(user instanceof SupportResourceShare)) return () -> {};
        SupportResourceShare<Object> sharing = (SupportResourceShare<Object>) user;
        MultiTableResourceManager<Object> resources = sharing.initMultiTableResourceManager(1, 1);
        sharing.setMultiTableResourceManager(resources, 0);
        return resources == null ? () -> {} : resources::close;
    }
}
