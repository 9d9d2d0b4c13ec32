package io.schism.it.bench;

import io.schism.base.spi.json.Json;
import io.schism.it.bench.Row.Variant;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JsonEncoding;
import shaded.schism.tools.jackson.core.JsonGenerator;
import shaded.schism.tools.jackson.databind.SerializationFeature;
import shaded.schism.tools.jackson.databind.json.JsonMapper;

/**
 * Writes the history of ten processes that share one simulated object. In an invalid history, the object lies once,
 * near the end. In one with timeouts, 1 % of the operations are indeterminate, and half of those took effect.
 */
final class HistoryGenerator {
    /** The result of a request that fails without an effect. */
    static final Object REJECTED = new Object();

    private static final JsonMapper MAPPER =
            Json.builder().disable(SerializationFeature.FLUSH_AFTER_WRITE_VALUE).build();
    private static final int PROCESSES = 10;
    private static final double TIMEOUTS = 0.01;
    private static final double LIE_AT = 0.9;
    private static final double TIMEOUTS_UNTIL = 0.96;

    final SplittableRandom random;
    private final int operations;
    private final Variant variant;
    private int started;
    private long unique;
    private long nanos;
    private boolean lied;

    HistoryGenerator(int operations, Variant variant, long seed) {
        this.operations = operations;
        this.variant = variant;
        this.random = new SplittableRandom(seed);
    }

    /** @param effect applies the request to the object, and returns its result */
    record Request(String f, @Nullable Object key, @Nullable Object argument, Supplier<@Nullable Object> effect) {
        Request(String f, @Nullable Object argument, Supplier<@Nullable Object> effect) {
            this(f, null, argument, effect);
        }
    }

    /** A correct object, and the requests that processes send to it. */
    interface Simulation {
        Request next(int process);

        /** Returns the requests that run alone after all others. */
        default List<Request> last() {
            return List.of();
        }

        default boolean takesEffect(Request timedOut, SplittableRandom random) {
            return random.nextBoolean();
        }
    }

    int started() {
        return started;
    }

    double progress() {
        return (double) started / operations;
    }

    /** Returns true about this many times in a history, whatever its size. */
    boolean times(int count) {
        return random.nextInt(operations) < count;
    }

    /** Returns 1, 2, 3 and so on. */
    long unique() {
        return ++unique;
    }

    /** Returns true at most once, when the object must lie. */
    boolean lies() {
        boolean now = variant == Variant.INVALID && !lied && progress() > LIE_AT;
        lied |= now;
        return now;
    }

    /** Delays all requests in flight. */
    void stall(Duration time) {
        nanos += time.toNanos();
    }

    private static final class Client {
        int process;

        @Nullable Request request;

        boolean applied;

        @Nullable Object result;

        Client(int process) {
            this.process = process;
        }
    }

    void write(Function<HistoryGenerator, Simulation> factory, Path file) throws IOException {
        Simulation simulation = factory.apply(this);
        List<Client> clients = new ArrayList<>();
        for (int process = 0; process < PROCESSES; process++) {
            clients.add(new Client(process));
        }
        Client first = clients.get(0);
        try (JsonGenerator json =
                MAPPER.writer().withRootValueSeparator("").createGenerator(file.toFile(), JsonEncoding.UTF8)) {

            while (!clients.isEmpty()) {
                Client client = clients.get(random.nextInt(clients.size()));
                if (client.request == null && started == operations) {
                    clients.remove(client);
                } else {
                    step(simulation, client, json);
                }
            }
            for (Request request : simulation.last()) {
                write(json, first, "invoke", request, request.argument());
                write(json, first, "ok", request, request.effect().get());
            }
        }
    }

    /** Invokes, applies or completes a request of the client. */
    private void step(Simulation simulation, Client client, JsonGenerator json) throws IOException {
        Request request = client.request;
        if (request == null) {
            started++;
            request = simulation.next(client.process);
            client.request = request;
            client.applied = false;
            write(json, client, "invoke", request, request.argument());
        } else if (client.applied) {
            boolean rejected = REJECTED.equals(client.result);
            write(json, client, rejected ? "fail" : "ok", request, rejected ? request.argument() : client.result);
            client.request = null;
        } else if (variant == Variant.TIMEOUTS && progress() < TIMEOUTS_UNTIL && random.nextDouble() < TIMEOUTS) {
            if (simulation.takesEffect(request, random)) {
                client.result = request.effect().get();
            }
            write(json, client, "info", request, request.argument());
            client.process += PROCESSES;
            client.request = null;
        } else {
            client.result = request.effect().get();
            client.applied = true;
        }
    }

    private void write(JsonGenerator json, Client client, String type, Request request, @Nullable Object value)
            throws IOException {
        nanos += 1 + random.nextInt(200_000);
        json.writeStartObject();
        json.writeNumberProperty("time", nanos);
        json.writeNumberProperty("process", client.process);
        json.writeStringProperty("type", type);
        json.writeStringProperty("f", request.f());
        if (request.key() != null) {
            json.writePOJOProperty("key", request.key());
        }
        json.writePOJOProperty("value", value);
        json.writeEndObject();
        json.writeRaw('\n');
    }
}
