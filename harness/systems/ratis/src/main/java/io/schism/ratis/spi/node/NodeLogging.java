package io.schism.ratis.spi.node;

import io.schism.base.spi.linkage.Linkage;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/**
 * Sends a node's SLF4J output to standard error, whichever binding and configuration its class path has. The harness
 * reads leader changes from that output, and an application's own configuration may discard it. Thread-safe.
 */
public final class NodeLogging {
    /** The value of {@code LoggerFactory.SUCCESSFUL_INITIALIZATION}. */
    private static final int INITIALIZED = 3;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS ", Locale.ROOT);

    /** The message with which Ratis begins to close a group. */
    private static final String SHUTDOWN = "{}: shutdown";

    /** The exception of a thread's latest message, if that was an error. */
    private static final ThreadLocal<Optional<Throwable>> LAST_ERROR = ThreadLocal.withInitial(Optional::empty);

    /** The cause of each member's latest shutdown. Several nodes may share this class. */
    private static final Map<RaftGroupMemberId, Optional<Throwable>> SHUTDOWN_CAUSES = new ConcurrentHashMap<>();

    private static volatile boolean brief;
    private static volatile boolean ownBinding;

    private NodeLogging() {}

    /** Takes over the loggers that are created from now on. Call it before any class of Ratis is used. */
    static void install() {
        // The property slf4j.provider needs SLF4J 2.0.9, and a service entry would also apply to the user's tests.
        try {
            field("PROVIDER").set(null, new Provider());
            field("INITIALIZATION_STATE").set(null, INITIALIZED);
        } catch (ReflectiveOperationException e) {
            ownBinding = true; // SLF4J 1 links its binding statically
        }
    }

    /** Like {@link #install}, without timestamps, and without the configuration that Ratis logs at every start. */
    public static void installBrief() {
        brief = true;
        install();
    }

    private static Field field(String name) throws NoSuchFieldException {
        Field field = LoggerFactory.class.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /** Repeats a message of Ratis that the harness needs, if the application's own binding is still in use. */
    static void repeat(Supplier<String> message) {
        if (ownBinding) {
            print("INFO", NodeLogging.class.getName(), message.get(), null);
        }
    }

    /** Returns whether the messages of Ratis pass through this class, which {@link #shutdownCause} requires. */
    static boolean seesErrors() {
        return !ownBinding;
    }

    /**
     * Returns the error that a thread logged just before it closed a member. Ratis passes that error to no callback.
     */
    static Optional<Throwable> shutdownCause(RaftGroupMemberId member) {
        return SHUTDOWN_CAUSES.getOrDefault(member, Optional.empty());
    }

    /** Prints a message and closes the log, so that other threads cannot append their own stack traces to it. */
    static void printLast(String message) {
        System.err.println(message);
        System.err.close();
    }

    private static void trackShutdown(
            Level level, String logger, String pattern, Object @Nullable [] arguments, @Nullable Throwable failure) {
        if (SHUTDOWN.equals(pattern)
                && logger.equals(RaftServer.Division.class.getName())
                && arguments != null
                && arguments[0] instanceof RaftGroupMemberId member) {
            SHUTDOWN_CAUSES.put(member, LAST_ERROR.get());
        }
        LAST_ERROR.set(level == Level.ERROR ? Optional.ofNullable(failure) : Optional.empty());
    }

    private static void print(String level, String logger, String message, @Nullable Throwable failure) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        out.print(brief ? "" : TIME.format(LocalDateTime.now(ZoneId.systemDefault())));
        out.println("[" + Thread.currentThread().getName() + "] " + level + " " + logger + " - " + message);
        if (failure != null) {
            failure.printStackTrace(out);
        }
        System.err.print(text);
        System.err.flush();
    }

    private static final class Provider extends NOP_FallbackServiceProvider {
        @Override
        public ILoggerFactory getLoggerFactory() {
            return NodeLogger::new;
        }
    }

    private static final class NodeLogger extends LegacyAbstractLogger {
        private static final long serialVersionUID = 1L;

        NodeLogger(String name) {
            this.name = name;
        }

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return false;
        }

        @Override
        public boolean isInfoEnabled() {
            return isErrorEnabled() && !(brief && name.endsWith("ConfigKeys"));
        }

        @Override
        public boolean isWarnEnabled() {
            return isErrorEnabled();
        }

        /** {@code RaftClient} logs every failed attempt as an error. The history records the outcome. */
        @Override
        public boolean isErrorEnabled() {
            return !name.startsWith("org.apache.ratis.client.");
        }

        @Override
        protected @Nullable String getFullyQualifiedCallerName() {
            return null;
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level,
                @Nullable Marker marker,
                String pattern,
                Object @Nullable [] arguments,
                @Nullable Throwable failure) {
            print(level.name(), name, MessageFormatter.basicArrayFormat(pattern, arguments), failure);
            trackShutdown(level, name, pattern, arguments, failure);
        }
    }

    /** Logs a failure if a linkage error caused it, so that the harness disregards whatever follows from it. */
    static void logIfUnlinked(Throwable failure) {
        Linkage.log(failure, System.err);
    }
}
