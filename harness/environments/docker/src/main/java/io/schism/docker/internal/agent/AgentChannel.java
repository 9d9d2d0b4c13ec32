package io.schism.docker.internal.agent;

import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LimitExceededException;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.control.LinkImpairment;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonTypeInfo;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.ObjectMapper;
import shaded.schism.tools.jackson.databind.cfg.DateTimeFeature;
import shaded.schism.tools.jackson.databind.module.SimpleModule;
import shaded.schism.tools.jackson.databind.node.ArrayNode;

/**
 * One end of the connection between the harness and the {@link Agent}. Each end serves one interface, whose values
 * travel as JSON, and can also {@linkplain #post post} bytes. Calls run concurrently. Posts are handled in order, and
 * before any result that was sent after them. Thread-safe.
 */
public final class AgentChannel {

    private static final ObjectMapper JSON = mapper();

    private enum Kind {
        POST,
        CALL,
        RETURNED,
        FAILED,
        SKIPPED
    }

    private record Frame(Kind kind, long call, byte[] payload) {}

    /** Handles posted bytes on the thread that reads the channel, so it must not wait for a call. */
    public interface Inbox {
        void receive(DataInputStream bytes) throws IOException;
    }

    private final DataInputStream in;
    private final OutputStream out;
    private final String peer;
    private final AtomicLong calls = new AtomicLong();
    private final Map<Long, CompletableFuture<Frame>> pending = new ConcurrentHashMap<>();
    private volatile boolean ended;
    private volatile long lastReceived = System.nanoTime();

    /** Creates an end. {@code peer} names the other one in errors. */
    public AgentChannel(InputStream in, OutputStream out, String peer) {
        this.in = new DataInputStream(new BufferedInputStream(in));
        this.out = out;
        this.peer = peer;
    }

    /**
     * Returns the interface that the other end serves. A call ignores interrupts, so that its caller always learns of
     * a fault that it has injected. It throws {@link FaultException} if it fails or times out, or if the channel ends.
     * A timeout ends the channel.
     */
    public <T> T remote(Class<T> type, Duration timeout) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, values) -> call(method, values, timeout)));
    }

    private @Nullable Object call(Method method, Object @Nullable [] values, Duration timeout) throws IOException {
        ArrayNode request = JSON.createArrayNode().add(method.getName());
        Stream.ofNullable(values).flatMap(Arrays::stream).forEach(request::addPOJO);
        Frame result = exchange(JSON.writeValueAsBytes(request), timeout);
        if (result.kind == Kind.RETURNED) {
            return JSON.readValue(result.payload, JSON.constructType(method.getGenericReturnType()));
        }
        String message = new String(result.payload, StandardCharsets.UTF_8);
        throw result.kind == Kind.SKIPPED ? new FaultSkippedException(message) : new FaultException(message);
    }

    private Frame exchange(byte[] request, Duration timeout) throws IOException {
        long call = calls.incrementAndGet();
        CompletableFuture<Frame> result = new CompletableFuture<>();
        pending.put(call, result);
        if (ended) {
            failPending();
        }
        send(new Frame(Kind.CALL, call, request));
        try {
            return result.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).join();
        } catch (CompletionException e) {
            in.close(); // the call may still take effect, so the state of the other end is unknown
            throw new FaultException(peer + " did not respond within " + timeout.toSeconds() + " s", e);
        } finally {
            pending.remove(call);
        }
    }

    /** Sends bytes to the other end's {@link Inbox}, unless the channel has ended. */
    public void post(byte[] bytes) {
        send(new Frame(Kind.POST, 0, bytes));
    }

    /** Returns the {@link System#nanoTime} at which the other end was last known to work. */
    public long lastReceived() {
        return lastReceived;
    }

    /** Serves the methods of an interface until the channel ends, and then interrupts those that still run. */
    public <T> void serve(Class<T> type, T service, Inbox inbox) {
        Map<String, Method> methods =
                Stream.of(type.getMethods()).collect(Collectors.toMap(Method::getName, method -> method));
        ExecutorService threads = Executors.newCachedThreadPool(DaemonThread.named("schism-agent-call"));
        try {
            while (true) {
                Frame frame = read();
                switch (frame.kind) {
                    case POST -> inbox.receive(new DataInputStream(new ByteArrayInputStream(frame.payload)));
                    case CALL -> threads.execute(() -> send(invoke(methods, service, frame)));
                    case RETURNED, FAILED, SKIPPED ->
                        Optional.ofNullable(pending.get(frame.call)).ifPresent(result -> result.complete(frame));
                }
            }
        } catch (IOException closed) {
            // This is the normal end.
        } finally {
            ended = true;
            failPending();
            threads.shutdownNow();
        }
    }

    private static Frame invoke(Map<String, Method> methods, Object service, Frame frame) {
        try {
            JsonNode request = JSON.readTree(frame.payload);
            Method method = Objects.requireNonNull(methods.get(request.path(0).asString("")), "unknown method");
            Object[] values = new Object[method.getParameterCount()];
            for (int i = 0; i < values.length; i++) {
                values[i] =
                        JSON.convertValue(request.get(i + 1), JSON.constructType(method.getGenericParameterTypes()[i]));
            }
            return new Frame(Kind.RETURNED, frame.call, JSON.writeValueAsBytes(method.invoke(service, values)));
        } catch (InvocationTargetException e) {
            return failure(frame.call, e.getTargetException());
        } catch (IllegalAccessException | RuntimeException | LinkageError e) {
            return failure(frame.call, e);
        }
    }

    private static Frame failure(long call, Throwable cause) {
        String message = cause instanceof FaultException ? String.valueOf(cause.getMessage()) : cause.toString();
        Kind kind = cause instanceof FaultSkippedException ? Kind.SKIPPED : Kind.FAILED;
        return new Frame(kind, call, message.getBytes(StandardCharsets.UTF_8));
    }

    private void failPending() {
        pending.forEach((call, result) -> result.complete(failure(call, new FaultException(peer + " has exited"))));
    }

    private Frame read() throws IOException {
        int kind = in.readUnsignedByte();
        long call = in.readLong();
        int length = in.readInt();
        if (kind >= Kind.values().length || length < 0) {
            throw new IOException("malformed frame");
        }
        if (length > InputLimit.AGENT_MESSAGE.value()) {
            throw new LimitExceededException(InputLimit.AGENT_MESSAGE, "a malformed frame");
        }
        byte[] payload = new byte[length];
        in.readFully(payload);
        lastReceived = System.nanoTime();
        return new Frame(Kind.values()[kind], call, payload);
    }

    private synchronized void send(Frame frame) {
        try {
            out.write(ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES + frame.payload.length)
                    .put((byte) frame.kind.ordinal())
                    .putLong(frame.call)
                    .putInt(frame.payload.length)
                    .put(frame.payload)
                    .array());
        } catch (IOException closed) {
            // serve() sees the end too, and fails the calls.
        }
    }

    private static ObjectMapper mapper() {
        SimpleModule values = new SimpleModule();
        for (Class<?> sealed : List.of(LinkImpairment.class, DiskImpairment.class)) {
            values.setMixInAnnotation(sealed, Named.class).registerSubtypes(sealed.getPermittedSubclasses());
        }
        return Json.plainMapper()
                .rebuild()
                .disable(DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                .addModule(values)
                .build();
    }

    /** Selects among the registered subtypes only, so the other end cannot name a class. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    private interface Named {}
}
