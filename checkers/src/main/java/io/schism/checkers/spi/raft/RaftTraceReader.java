package io.schism.checkers.spi.raft;

import io.schism.base.spi.json.JsonStreams;
import io.schism.base.spi.text.TextFiles;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.raft.Dialect;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.Quorums.Changes;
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
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.JsonToken;

/** Reads the JSON lines of {@code docs/reference/raft-trace.md}. */
public final class RaftTraceReader {
    /** The name of a trace that the nodes write themselves. */
    public static final String FILE = "raft.jsonl";
    /** The name of a trace that the harness has decoded. */
    public static final String COMPRESSED_FILE = FILE + ".gz";

    private static final Pattern GROUP_FILE = Pattern.compile("group-\\d+-(.*)\\." + Pattern.quote(COMPRESSED_FILE));
    private static final int MAX_GROUP_NAME = 100;

    private RaftTraceReader() {}

    /** Returns the name of the file with the trace of one Raft group. {@code number} makes it unique. */
    public static String groupFile(int number, String group) {
        String name = group.replaceAll("[^\\w.-]", "_");
        return "group-" + number + "-" + name.substring(0, Math.min(name.length(), MAX_GROUP_NAME)) + "."
                + COMPRESSED_FILE;
    }

    /** Checks the traces of all groups in a run directory. Returns empty if it has none. */
    public static Optional<ProtocolReport> checkRun(Path directory, TimeFormat times) {
        Map<String, ProtocolReport> groups = new LinkedHashMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                Matcher name = GROUP_FILE.matcher(file.getFileName().toString());
                if (name.matches()) {
                    groups.put(groups.containsKey(name.group(1)) ? name.group() : name.group(1), check(file, times));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!groups.isEmpty()) {
            return Optional.of(ProtocolReport.ofGroups(groups));
        }
        return Stream.of(COMPRESSED_FILE, FILE)
                .map(directory::resolve)
                .filter(Files::exists)
                .findFirst()
                .map(file -> check(file, times));
    }

    /** Checks a stored trace. */
    public static ProtocolReport check(Path file) {
        return check(file, TimeFormat.SECONDS);
    }

    private static ProtocolReport check(Path file, TimeFormat times) {
        RaftChecker checker = new RaftChecker(times);
        read(file, checker);
        return checker.report();
    }

    /** Passes on the events of a file. The first that cannot be read or checked becomes a final {@link Gap}. */
    public static void read(Path file, Consumer<RaftEvent> events) {
        long line = 1;
        try (InputStream in = Files.newInputStream(file);
                InputStream text = TextFiles.open(in, String.valueOf(file.getFileName()));
                JsonParser json = JsonStreams.parser(text)) {
            for (; json.nextToken() != null; line++) {
                events.accept(Fields.convert(value(json), RaftTraceReader::event));
            }
        } catch (IOException | JacksonException | IllegalArgumentException e) {
            String problem = e instanceof JacksonException syntax ? JsonStreams.problem(syntax) : e.getMessage();
            events.accept(new Gap(0, "line " + line + " of " + file.getFileName() + " cannot be read: " + problem));
        } catch (RuntimeException e) {
            // The nodes may write any trace, and it must not cost their run its verdict.
            events.accept(new Gap(0, "checking line " + line + " of " + file.getFileName() + " failed: " + e));
        }
    }

    private static RaftEvent event(Fields line) {
        long time = line.number("time");
        String event = line.text("event");
        return switch (event) {
            case "bootstrapped" ->
                new Bootstrapped(time, line.number("epoch"), line.names("voters"), quorums(line), dialect(line));
            case "sent" -> new Sent(time, message(line), line.number("incarnation"), original(line));
            case "delivered" ->
                new Delivered(
                        time, message(line), line.take("sentTime", Long.class).orElse(time), original(line));
            case "written" ->
                new Written(
                        time,
                        line.text("member"),
                        line.number("file"),
                        line.objects("entries", RaftTraceReader::entry),
                        line.take("term", Long.class)
                                .map(term -> new HardState(
                                        term, line.take("vote", String.class).orElse(""), line.number("commit")))
                                .orElse(null),
                        line.number("snapshot"));
            case "configured" ->
                new Configured(
                        time,
                        line.text("member"),
                        line.number("applied"),
                        line.number("index"),
                        line.names("voters"),
                        line.names("oldVoters"));
            case "synced" -> new Synced(time, line.text("member"), line.number("file"));
            case "started" -> new Started(time, line.text("member"));
            case "power-lost" -> new PowerLost(time, line.text("member"));
            case "io-failed" -> new IoFailed(time, line.text("member"));
            case "data-lost" -> new DataLost(time, line.text("member"));
            case "gap" -> new Gap(time, line.text("reason"));
            default -> throw new IllegalArgumentException("unknown event " + event);
        };
    }

    private static String original(Fields line) {
        return line.take("original", String.class).orElse("");
    }

    private static Quorums quorums(Fields line) {
        Changes changes = line.unread().containsKey("changes")
                ? line.choice("changes", Changes.values(), Changes::id)
                : Changes.ON_APPEND;
        return new Quorums(changes, sizes(line, "electionQuorums"), sizes(line, "commitQuorums"));
    }

    private static Dialect dialect(Fields line) {
        List<String> rules = line.names("inapplicableRules");
        rules.forEach(RaftRule::parse);
        return new Dialect(line.flag("pulls"), rules);
    }

    private static Map<Integer, Integer> sizes(Fields line, String name) {
        Map<Integer, Integer> sizes = new HashMap<>();
        line.objects(name, quorum -> Map.entry((int) quorum.number("voters"), (int) quorum.number("size")))
                .forEach(quorum -> sizes.put(quorum.getKey(), quorum.getValue()));
        return sizes;
    }

    private static RaftMessage message(Fields line) {
        return new RaftMessage(
                line.choice("type", MessageType.values(), MessageType::id),
                line.text("from"),
                line.text("to"),
                line.number("term"),
                line.number("index"),
                line.number("logTerm"),
                line.number("commit"),
                line.flag("rejected"),
                line.objects("entries", RaftTraceReader::entry),
                line.number("request"));
    }

    private static LogEntry entry(Fields fields) {
        Optional<Change> change =
                fields.take("change", Fields.class).map(object -> Fields.convert(object, RaftTraceReader::change));
        return new LogEntry(
                fields.number("term"), fields.number("index"), fields.number("digest"), change.orElse(null));
    }

    private static Change change(Fields fields) {
        return new Change(
                fields.names("add"), fields.names("remove"), fields.names("voters"), fields.names("oldVoters"));
    }

    private static Object value(JsonParser json) {
        return switch (json.currentToken()) {
            case START_OBJECT -> {
                Map<Object, Object> members = new HashMap<>();
                while (json.nextValue() != JsonToken.END_OBJECT) {
                    if (json.currentToken() != JsonToken.VALUE_NULL) {
                        members.put(json.currentName(), value(json));
                    }
                }
                yield new Fields(members);
            }
            case START_ARRAY -> {
                List<Object> elements = new ArrayList<>();
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    elements.add(value(json));
                }
                yield elements;
            }
            case VALUE_NUMBER_INT -> json.getNumberValue().longValue(); // wraps unsigned 64-bit hashes
            case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
            default -> json.getString();
        };
    }

    /**
     * The unread members of a JSON object. A misspelled one must be an error, because its default could break a rule.
     */
    private record Fields(Map<?, ?> unread) {
        static <T> T convert(Object object, Function<Fields, T> conversion) {
            if (!(object instanceof Fields fields)) {
                throw new IllegalArgumentException("expected a JSON object");
            }
            T value = conversion.apply(fields);
            if (!fields.unread.isEmpty()) {
                throw new IllegalArgumentException(
                        "unknown field " + fields.unread.keySet().iterator().next());
            }
            return value;
        }

        <T> Optional<T> take(String name, Class<T> type) {
            Object value = unread.remove(name);
            if (value != null && !type.isInstance(value)) {
                throw new IllegalArgumentException(name + " has the wrong type");
            }
            return Optional.ofNullable(value).map(type::cast);
        }

        long number(String name) {
            return take(name, Long.class).orElse(0L);
        }

        boolean flag(String name) {
            return take(name, Boolean.class).orElse(false);
        }

        String text(String name) {
            return take(name, String.class).orElseThrow(() -> new IllegalArgumentException(name + " is missing"));
        }

        <T> T choice(String name, T[] values, Function<T, String> id) {
            String text = text(name);
            return Stream.of(values)
                    .filter(value -> id.apply(value).equals(text))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("unknown " + name + " " + text));
        }

        List<String> names(String name) {
            return list(name).stream().map(Object::toString).toList();
        }

        <T> List<T> objects(String name, Function<Fields, T> conversion) {
            return list(name).stream()
                    .map(object -> convert(object, conversion))
                    .toList();
        }

        private List<?> list(String name) {
            return take(name, List.class).orElse(List.of());
        }
    }
}
