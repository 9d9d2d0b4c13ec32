package io.schism.api.process;

import io.schism.api.environment.Environment;
import io.schism.api.system.LogPatterns.RoleChange;
import io.schism.checkers.UsageException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.logtext.LogFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/** Finds the leader by matching user-supplied patterns against node logs. Thread-safe. */
final class LoggedRoles {
    private static final String TERM = "term";
    private static final int MAX_READ_BYTES = 1 << 24;
    private static final int MAX_TAIL_LINES = 100_000;

    private final Map<Role, Pattern> patterns = new EnumMap<>(Role.class);
    private final Map<Node, Log> logs = new HashMap<>();
    private @Nullable Environment environment;

    /**
     * Compiles the patterns, which are keyed by role name.
     *
     * @throws UsageException if a role name is unknown or a pattern has no {@code term} group
     */
    LoggedRoles(Map<String, String> patternsByRole) {
        patternsByRole.forEach((roleName, pattern) -> {
            Role role = List.of(Role.values()).stream()
                    .filter(candidate ->
                            candidate.name().toLowerCase(Locale.ROOT).equals(roleName))
                    .findFirst()
                    .orElseThrow(() -> new UsageException(
                            "roles() has the unknown key " + roleName + "; use leader, follower or candidate"));
            if (!pattern.contains("(?<" + TERM + ">")) {
                throw new UsageException("the roles() pattern for " + roleName
                        + " does not capture the term; add the group (?<term>\\d+)");
            }
            try {
                patterns.put(role, Pattern.compile(pattern));
            } catch (PatternSyntaxException e) {
                throw new UsageException(
                        "the roles() pattern for " + roleName + " is not a regular expression: " + e.getDescription(),
                        e);
            }
        });
    }

    boolean isEmpty() {
        return patterns.isEmpty();
    }

    Optional<RoleChange> parse(String logLine) {
        for (Map.Entry<Role, Pattern> role : patterns.entrySet()) {
            Matcher matcher = role.getValue().matcher(logLine);
            if (matcher.find()) {
                return Optional.of(new RoleChange(role.getKey(), Long.parseLong(matcher.group(TERM))));
            }
        }
        return Optional.empty();
    }

    /** Clears the role of a node that is about to restart, so that it counts as leader only after a new election. */
    synchronized void onStart(Node node) {
        Log log = logs.get(node);
        if (log != null && environment != null) {
            log.read(environment, node);
            log.last = null;
        }
    }

    /** Returns the live node whose last logged role is leader. If there are several, the highest term wins. */
    synchronized Optional<Node> leader(Environment environment, List<Node> nodes) {
        this.environment = environment;
        Optional<Node> leader = Optional.empty();
        long highestTerm = -1;
        for (Node node : isEmpty() ? List.<Node>of() : nodes) {
            Log log = logs.computeIfAbsent(node, unread -> new Log());
            log.read(environment, node);
            RoleChange last = log.last;
            if (last != null
                    && last.role() == Role.LEADER
                    && last.term() > highestTerm
                    && environment.processes().state(node) != State.DEAD) {
                highestTerm = last.term();
                leader = Optional.of(node);
            }
        }
        return leader;
    }

    /** The read offset and last role of one log, so that long logs are read incrementally. */
    private final class Log {
        private @Nullable LogFile file;
        private @Nullable RoleChange last;

        /** The end of the node's log as last fetched. Used only if the log cannot be read as a local file. */
        private String tail = "";

        void read(Environment source, Node node) {
            source.liveLog(node).ifPresentOrElse(this::read, () -> readTail(source.logTail(node, MAX_TAIL_LINES)));
        }

        private void readTail(String current) {
            if (!tail.startsWith(current)) { // a shorter text is an incomplete read
                parseLines(current.startsWith(tail) ? current.substring(tail.length()) : current);
                tail = current;
            }
        }

        private void parseLines(String text) {
            text.lines().forEach(this::parseLine);
        }

        private void parseLine(String line) {
            parse(line).ifPresent(roleChange -> last = roleChange);
        }

        private void read(Path log) {
            if (file == null) {
                file = LogFile.following(log);
            }
            try {
                file.poll(MAX_READ_BYTES, this::parseLine);
            } catch (IOException e) {
                // The node has written nothing yet.
            }
        }
    }
}
