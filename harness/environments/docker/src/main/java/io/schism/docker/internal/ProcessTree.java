package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.TopContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The processes of a container, as the engine lists them. It has none unless it is running.
 *
 * @param first the PID of the container's first process. Health checks do not descend from it.
 */
record ProcessTree(String first, List<Entry> entries) {
    private static final ProcessTree EMPTY = new ProcessTree("", List.of());

    private static final Predicate<String> IDLE = matches("sleep (inf\\w*|\\d{4,}|\\d+[hd])|tail -[fF] /dev/null");
    private static final Predicate<String> SHELL = matches("(ba|da|a|k|mk|z)?sh(\\s.*)?");
    private static final Predicate<String> WRAPPER = matches("(tini\\S*|\\w+-init|catatonit|su|sudo|runuser)(\\s.*)?");

    record Entry(String pid, String parent, String command) {}

    private static Predicate<String> matches(String command) {
        return Pattern.compile("(?s)(\\S*/)?(" + command + ")").asMatchPredicate();
    }

    static ProcessTree of(DockerClient client, String container) {
        try {
            TopContainerResponse top = client.topContainerCmd(container).exec();
            List<String> titles =
                    Stream.ofNullable(top.getTitles()).flatMap(Stream::of).toList();
            List<Entry> entries = rows(top)
                    .map(row -> new Entry(
                            row[Math.max(0, titles.indexOf("PID"))],
                            row[Math.max(0, titles.indexOf("PPID"))],
                            row[row.length - 1]))
                    .toList();
            String first = String.valueOf(
                    client.inspectContainerCmd(container).exec().getState().getPidLong());
            // Podman lists the PIDs of the container's own namespace.
            return new ProcessTree(entries.stream().anyMatch(it -> it.pid.equals(first)) ? first : "1", entries);
        } catch (DockerException notRunning) {
            return EMPTY;
        }
    }

    /** Returns whether a thread is running, or waits for a processor or a disk. True if the engine cannot tell. */
    static boolean isWorking(DockerClient client, String container) {
        try {
            return rows(client.topContainerCmd(container)
                            .withPsArgs("-L -o pid,stat")
                            .exec())
                    .anyMatch(row -> row[row.length - 1].matches("[RD].*"));
        } catch (DockerException unknown) {
            return true;
        }
    }

    private static Stream<String[]> rows(TopContainerResponse top) {
        return Stream.ofNullable(top.getProcesses()).flatMap(Stream::of);
    }

    /** Returns whether the container will do nothing more. */
    boolean idles() {
        return entries.stream().map(Entry::command).anyMatch(IDLE)
                && entries.stream().map(Entry::command).allMatch(IDLE.or(SHELL).or(WRAPPER));
    }

    /** Returns the PIDs of the shells that the container has started itself, or through an init program. */
    Set<String> scripts() {
        return launched(SHELL);
    }

    /** Returns the PIDs of the programs that it or those shells have started, without their own children. */
    Set<String> programs() {
        return launched(SHELL.or(WRAPPER).or(IDLE).negate());
    }

    private Set<String> launched(Predicate<String> wanted) {
        Set<String> found = new TreeSet<>();
        List<Entry> pending = new ArrayList<>(
                entries.stream().filter(entry -> entry.pid.equals(first)).toList());
        while (!pending.isEmpty()) {
            Entry next = pending.removeLast();
            if (wanted.test(next.command) && !next.command.endsWith("<defunct>")) {
                found.add(next.pid);
            }
            if (SHELL.or(WRAPPER).test(next.command)) {
                entries.stream()
                        .filter(child -> child.parent.equals(next.pid) && !child.pid.equals(first))
                        .forEach(pending::add);
            }
        }
        return found;
    }
}
