package io.schism.checkers.spi.raft;

import io.schism.base.spi.json.JsonStreams;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Bootstrapped;
import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.checkers.raft.RaftEvent.DataLost;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftEvent.IoFailed;
import io.schism.checkers.raft.RaftEvent.PowerLost;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftEvent.Started;
import io.schism.checkers.raft.RaftEvent.Synced;
import io.schism.checkers.raft.RaftEvent.Written;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import shaded.schism.tools.jackson.core.JsonGenerator;
import shaded.schism.tools.jackson.core.exc.JacksonIOException;

/** Writes Raft events as the JSON lines of {@code docs/reference/raft-trace.md}. Not thread-safe. */
public final class RaftTraceWriter implements AutoCloseable {
    private final JsonGenerator json;

    /** Creates a writer that buffers its output, and closes the stream when it is closed. */
    public RaftTraceWriter(OutputStream out) {
        json = JsonStreams.generator(out);
    }

    /** Writes one line, without the fields that are 0, false or empty. */
    public void write(RaftEvent event) throws IOException {
        output(() -> line(event));
    }

    private void line(RaftEvent event) {
        json.writeStartObject();
        switch (event) {
            case Sent sent -> {
                message("sent", sent.message(), sent.original());
                number("incarnation", sent.incarnation());
            }
            case Delivered delivered -> {
                message("delivered", delivered.message(), delivered.original());
                if (delivered.sentTime() != delivered.time()) {
                    json.writeNumberProperty("sentTime", delivered.sentTime());
                }
            }
            case Written write -> written(write);
            case Configured report -> {
                local("configured", report.member());
                number("applied", report.applied());
                number("index", report.index());
                names("voters", report.voters());
                names("oldVoters", report.oldVoters());
            }
            case Synced sync -> {
                local("synced", sync.member());
                number("file", sync.file());
            }
            case Started start -> local("started", start.member());
            case PowerLost loss -> local("power-lost", loss.member());
            case IoFailed error -> local("io-failed", error.member());
            case DataLost loss -> local("data-lost", loss.member());
            case Gap gap -> {
                json.writeStringProperty("event", "gap");
                json.writeStringProperty("reason", gap.reason());
            }
            case Bootstrapped cluster -> bootstrapped(cluster);
        }
        number("time", event.time());
        json.writeEndObject();
        json.writeRaw('\n');
    }

    private void bootstrapped(Bootstrapped cluster) {
        json.writeStringProperty("event", "bootstrapped");
        number("epoch", cluster.epoch());
        names("voters", cluster.voters());
        json.writeStringProperty("changes", cluster.quorums().changes().id());
        sizes("electionQuorums", cluster.quorums().election());
        sizes("commitQuorums", cluster.quorums().commit());
        if (cluster.dialect().pulls()) {
            json.writeBooleanProperty("pulls", true);
        }
        names("inapplicableRules", cluster.dialect().inapplicableRules());
    }

    private void sizes(String field, Map<Integer, Integer> sizes) {
        if (sizes.isEmpty()) {
            return;
        }
        json.writeArrayPropertyStart(field);
        for (Map.Entry<Integer, Integer> quorum : new TreeMap<>(sizes).entrySet()) {
            json.writeStartObject();
            number("voters", quorum.getKey());
            number("size", quorum.getValue());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private void message(String event, RaftMessage message, String original) {
        json.writeStringProperty("event", event);
        json.writeStringProperty("type", message.type().id());
        json.writeStringProperty("from", message.from());
        json.writeStringProperty("to", message.to());
        number("term", message.term());
        number("index", message.index());
        number("logTerm", message.logTerm());
        number("commit", message.commit());
        number("request", message.request());
        if (message.rejected()) {
            json.writeBooleanProperty("rejected", true);
        }
        entries(message.entries());
        if (!original.isEmpty()) {
            json.writeStringProperty("original", original);
        }
    }

    private void written(Written write) {
        local("written", write.member());
        number("file", write.file());
        entries(write.entries());
        number("snapshot", write.snapshot());
        HardState state = write.state();
        if (state != null) {
            json.writeNumberProperty("term", state.term());
            json.writeStringProperty("vote", state.vote());
            number("commit", state.commit());
        }
    }

    private void entries(List<LogEntry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        json.writeArrayPropertyStart("entries");
        for (LogEntry entry : entries) {
            json.writeStartObject();
            number("term", entry.term());
            number("index", entry.index());
            number("digest", entry.digest());
            Change change = entry.change();
            if (change != null) {
                json.writeObjectPropertyStart("change");
                names("add", change.add());
                names("remove", change.remove());
                names("voters", change.voters());
                names("oldVoters", change.oldVoters());
                json.writeEndObject();
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private void local(String event, String member) {
        json.writeStringProperty("event", event);
        json.writeStringProperty("member", member);
    }

    private void names(String field, List<String> names) {
        if (!names.isEmpty()) {
            json.writeName(field);
            json.writeArray(names.toArray(String[]::new), 0, names.size());
        }
    }

    private void number(String field, long value) {
        if (value != 0) {
            json.writeNumberProperty(field, value);
        }
    }

    /** Passes the buffered lines on to the stream. */
    public void flush() throws IOException {
        output(json::flush);
    }

    @Override
    public void close() throws IOException {
        output(json::close);
    }

    private static void output(Runnable step) throws IOException {
        try {
            step.run();
        } catch (JacksonIOException e) {
            throw e.getCause();
        }
    }
}
