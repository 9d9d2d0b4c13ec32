package io.schism.results.spi.store;

import io.schism.checkers.CheckResult;
import io.schism.checkers.history.Operation;
import io.schism.results.spi.run.Traffic;
import io.schism.results.spi.run.Traffic.Message;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads {@code messages.jsonl}, which has one line per message that the harness routed. The file may not fit in memory.
 */
final class MessageFile {
    /** The maximum number of messages returned. More would slow down the page. */
    private static final int MAX_MESSAGES = 1500;

    private static final Pattern LINE = Pattern.compile(
            "\\{\"id\":\\d+,\"sent\":(-?\\d+),"
                    + "(?:\"arrived\":(-?\\d+)|\"lost\":\"(\\w+)\"),\"from\":\"([^\"]*)\",\"src\":\"[^\"]*\",\"dest\":\"([^\"]*)\",\"body\":");

    private static final Pattern CLIENT = Pattern.compile("c\\d+");

    private MessageFile() {}

    /** Returns the messages between nodes that were sent closest to the given time; none if the file is missing. */
    static Traffic near(Path file, long time) {
        if (!Files.isRegularFile(file)) {
            return Traffic.NONE;
        }
        PriorityQueue<Message> nearest =
                new PriorityQueue<>(Comparator.comparingLong((Message message) -> Math.abs(message.sent() - time))
                        .reversed());
        long all = 0;
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Matcher parts = LINE.matcher(line);
                if (!parts.lookingAt() || client(parts.group(4)) || client(parts.group(5))) {
                    continue;
                }
                all++;
                nearest.add(message(parts, line));
                if (nearest.size() > MAX_MESSAGES) {
                    nearest.remove();
                }
            }
        } catch (IOException e) {
            throw new RunStoreException("cannot read", file, e);
        }
        return new Traffic(
                all,
                nearest.stream().sorted(Comparator.comparingLong(Message::sent)).toList());
    }

    /**
     * Estimates when the first violation originated: at the second-to-last successful response in its evidence. The bug
     * usually occurs around then, whereas the last response may be a much later final read.
     */
    static OptionalLong violationOrigin(CheckResult result) {
        return result.allEvidence()
                .filter(evidence -> evidence.completedAt().isPresent())
                .min(Comparator.comparingLong(evidence -> evidence.completedAt().orElseThrow()))
                .map(evidence -> evidence.operations().stream()
                        .filter(operation -> operation.type() == Operation.Type.OK)
                        .map(Operation::time)
                        .sorted(Comparator.reverseOrder())
                        .limit(2)
                        .mapToLong(time -> time)
                        .min())
                .orElse(OptionalLong.empty());
    }

    private static Message message(Matcher parts, String line) {
        String arrived = parts.group(2);
        String lost = parts.group(3);
        return new Message(
                parts.group(4),
                parts.group(5),
                Long.parseLong(parts.group(1)),
                arrived == null ? -1 : Long.parseLong(arrived),
                lost == null ? "" : lost,
                line.substring(parts.end(), line.length() - 1));
    }

    private static boolean client(String name) {
        return CLIENT.matcher(name).matches();
    }
}
