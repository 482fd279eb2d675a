package seikan;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.stream.Stream;

/** PluginLoader prefers a connector's own copies of libraries, except for those that connectors expect from the installation. */
final class PluginLoader extends URLClassLoader {
    private static final String[] SHARED = {"java.", "javax.", "scala.", "org.w3c.", "org.xml.", "org.apache.seatunnel.", "org.apache.hadoop.",
        "com.fasterxml.jackson.", "org.slf4j.", "org.apache.log4j.", "org.apache.logging.", "org.apache.commons.logging."};

    static {
        registerAsParallelCapable();
    }

    PluginLoader(String[] jars) throws IOException {
        super(new URL[0], PluginLoader.class.getClassLoader());
        for (String jar : jars) addURL(new File(jar).toURI().toURL());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (Stream.of(SHARED).anyMatch(name::startsWith)) return super.loadClass(name, resolve);
        synchronized (getClassLoadingLock(name)) {
            try {
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : findClass(name);
            } catch (ClassNotFoundException absent) {
                return getParent().loadClass(name);
            }
        }
    }

    @Override
    public URL getResource(String name) {
        URL own = findResource(name);
        return own != null ? own : super.getResource(name);
    }
}
