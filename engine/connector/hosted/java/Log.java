package seikan;

import java.net.URI;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.LogRecord;
import java.util.logging.StreamHandler;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.Marker;
import org.apache.logging.log4j.message.*;
import org.apache.logging.log4j.simple.*;
import org.apache.logging.log4j.spi.*;
import org.apache.logging.log4j.util.PropertiesUtil;

/** Log sends warnings and errors to the node. It replaces the core of Log4j, to which SeaTunnel routes the other logging libraries. */
public final class Log extends SimpleLoggerContext implements LoggerContextFactory {
    private static final int MAX_CHARACTERS = 1 << 16;
    private final Map<String, ExtendedLogger> loggers = new ConcurrentHashMap<>();

    static void install() {
        System.setProperty("log4j2.loggerContextFactory", Log.class.getName());
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> send(true, Thread.class.getName(), "uncaught exception", failure));
        java.util.logging.LogManager.getLogManager().reset();
        java.util.logging.Logger root = java.util.logging.Logger.getLogger("");
        root.addHandler(new StreamHandler() {
            @Override
            public void publish(LogRecord record) {
                int aboveWarning = record.getLevel().intValue() - java.util.logging.Level.WARNING.intValue();
                if (aboveWarning >= 0) send(aboveWarning > 0, record.getLoggerName(), getFormatter().formatMessage(record), record.getThrown());
            }
        });
    }

    static void send(boolean isError, String logger, String message, Throwable failure) {
        String text = failure == null ? String.valueOf(message) : message + ": " + describe(failure);
        Host.send(0, new Frame('G').putBoolean(isError).putText(logger).putText(text.substring(0, Math.min(text.length(), MAX_CHARACTERS))));
    }

    /** Returns an exception followed by its causes. */
    static List<Throwable> causes(Throwable failure) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable cause = failure; cause != null && !causes.contains(cause); cause = cause.getCause()) causes.add(cause);
        return causes;
    }

    /** Returns the messages of an exception and of its causes, and where the last one was thrown. */
    static String describe(Throwable failure) {
        StringJoiner text = new StringJoiner(": ");
        StackTraceElement[] stack = {};
        for (Throwable cause : causes(failure)) {
            String message = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
            if (!text.toString().contains(message)) text.add(message);
            stack = cause.getStackTrace();
        }
        return text + (stack.length == 0 ? "" : " (" + stack[0].getFileName() + ":" + stack[0].getLineNumber() + ")");
    }

    @Override
    public ExtendedLogger getLogger(String name, MessageFactory messages) {
        return loggers.computeIfAbsent(name, unused ->
            new SimpleLogger(name, Level.WARN, false, false, false, false, null, messages, PropertiesUtil.getProperties(), System.err) {
                @Override
                public void logMessage(String caller, Level level, Marker marker, Message message, Throwable failure) {
                    send(level.isMoreSpecificThan(Level.ERROR), getName(), message.getFormattedMessage(), failure);
                }
            });
    }

    @Override
    public LoggerContext getContext(String caller, ClassLoader loader, Object external, boolean current) {
        return this;
    }

    @Override
    public LoggerContext getContext(String caller, ClassLoader loader, Object external, boolean current, URI configuration, String name) {
        return this;
    }

    @Override
    public void removeContext(LoggerContext context) {}
}
