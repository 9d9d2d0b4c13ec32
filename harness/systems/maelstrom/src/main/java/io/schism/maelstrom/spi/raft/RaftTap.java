package io.schism.maelstrom.spi.raft;

import io.schism.base.spi.json.Json;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.spi.raft.RaftTraceWriter;
import io.schism.maelstrom.internal.bus.Envelope;
import io.schism.maelstrom.internal.bus.MessageBus;
import io.schism.maelstrom.spi.raft.RaftNetwork.InTransit;
import io.schism.maelstrom.spi.raft.RaftNetwork.Router;
import io.schism.maelstrom.spi.raft.RaftTranslator.NotUnderstoodException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the Raft trace that the nodes could have supplied, from their messages. There is no trace if the messages do
 * not look like Raft, or if the nodes write one themselves. Thread-safe.
 */
public final class RaftTap implements MessageBus.Tap, AutoCloseable {
    /** Limits the trace to about 300 MB, counting events and their entries. */
    private static final long MAX_RECORDS = 1_000_000;

    private final RaftVocabulary vocabulary;
    private final RaftTranslator translator;
    private final Path file;
    private final LongSupplier clock;
    private final Optional<Router> router;
    private final Consumer<RaftEvent> observer;
    private final boolean keepsData;
    private final Consumer<String> warnings;
    private final Set<String> started = new HashSet<>();
    /** The translations of the messages that can still be delivered. */
    private final Map<Envelope, Translation> inFlight = new WeakHashMap<>();
    /** The events before the first Raft message. */
    private final List<RaftEvent> prologue = new ArrayList<>();

    private @Nullable RaftTraceWriter writer;
    private boolean begun;
    private boolean ended;
    private long records;

    private record Translation(RaftMessage message, String id, long time, String original) {}

    /**
     * How a cluster's trace is recorded.
     *
     * @param clock the time of the events, in nanoseconds
     * @param router decides the fate of each message; without one, all are passed on
     * @param observer receives each event, and must not block
     */
    public record Driver(LongSupplier clock, Optional<Router> router, Consumer<RaftEvent> observer) {}

    /** Creates a tap. {@code keepsData} says whether the files of a node survive its restart. */
    public RaftTap(
            RaftVocabulary vocabulary,
            List<String> nodes,
            boolean keepsData,
            Path file,
            Driver driver,
            Consumer<String> warnings) {
        this.vocabulary = vocabulary;
        this.translator = new RaftTranslator(vocabulary);
        this.keepsData = keepsData;
        this.file = file;
        this.clock = driver.clock();
        this.router = driver.router();
        this.observer = driver.observer();
        this.warnings = warnings;
        prologue.add(new RaftEvent.Bootstrapped(0, 0, nodes, Quorums.majorities(Quorums.Changes.ON_APPEND)));
    }

    @Override
    public synchronized void sent(Envelope message, Runnable deliver, Runnable drop) {
        Optional<RaftMessage> raft = ended ? Optional.empty() : translate(message);
        router.ifPresentOrElse(
                steering -> steering.route(new InTransit(message.origin(), message.dest(), raft, deliver, drop)),
                deliver);
    }

    private Optional<RaftMessage> translate(Envelope message) {
        PeerBody body = new PeerBody(Json.plainMapper().readTree(message.body()), vocabulary);
        long time = clock.getAsLong();
        try {
            Optional<RaftMessage> raft = translator.sent(message.origin(), message.dest(), body);
            raft.ifPresent(translated -> {
                begin();
                String original = body.abbreviated();
                inFlight.put(message, new Translation(translated, body.text("msgid"), time, original));
                records += translated.entries().size();
                emit(new RaftEvent.Sent(time, translated, 0, original));
            });
            return raft;
        } catch (NotUnderstoodException e) {
            // Other protocols serve lin-kv too, and their authors need no advice about Raft.
            if (router.isPresent()
                    || vocabulary.hasMapping()
                    || body.rpcByType().isPresent()) {
                begin();
            }
            end(String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    @Override
    public synchronized void delivered(Envelope message) {
        Translation translation = inFlight.get(message);
        if (translation != null && !ended) {
            translator.delivered(translation.message(), translation.id());
            records += translation.message().entries().size();
            emit(new RaftEvent.Delivered(
                    clock.getAsLong(), translation.message(), translation.time(), translation.original()));
        }
    }

    @Override
    public synchronized void started(String node) {
        translator.started(node);
        if (!started.add(node) && !keepsData) {
            emit(new RaftEvent.DataLost(clock.getAsLong(), node));
        }
        emit(new RaftEvent.Started(clock.getAsLong(), node));
    }

    /** Returns a sentence for each way in which the indexes of the trace differ from those that were sent. */
    public synchronized List<String> notes() {
        return translator.notes();
    }

    private void begin() {
        if (begun) {
            return;
        }
        begun = true;
        try {
            writer = new RaftTraceWriter(
                    Files.newOutputStream(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.APPEND));
        } catch (FileAlreadyExistsException supplied) {
            // The nodes know more than their messages show.
        } catch (IOException e) {
            warnings.accept("cannot write " + file + ": " + e.getMessage());
        }
        prologue.forEach(this::publish);
    }

    private void emit(RaftEvent event) {
        if (ended) {
            return;
        } else if (!begun) {
            prologue.add(event);
        } else if (++records > MAX_RECORDS) {
            end("the trace reached its size limit");
        } else {
            publish(event);
        }
    }

    private void end(String reason) {
        if (begun) {
            publish(new RaftEvent.Gap(clock.getAsLong(), reason));
        }
        close();
    }

    private void publish(RaftEvent event) {
        observer.accept(event);
        try {
            if (writer != null) {
                writer.write(event);
                writer.flush(); // the trace is checked before the system is closed
            }
        } catch (IOException e) {
            writer = null;
            warnings.accept(file + " is incomplete: " + e.getMessage());
        }
    }

    @Override
    public synchronized void close() {
        ended = true;
        try {
            if (writer != null) {
                writer.close();
            }
        } catch (IOException e) {
            warnings.accept(file + " is incomplete: " + e.getMessage());
        }
        writer = null;
    }
}
