package io.schism.ratis.internal;

import static io.schism.api.spi.admin.DurationText.LOGGED;

import io.schism.api.spi.admin.DurationText;
import io.schism.api.spi.admin.IndexedLogParser;
import io.schism.api.spi.admin.LogVocabulary;
import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.text.IndexedText;
import io.schism.results.spi.logtext.LogLine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Timer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Ratis's {@code raft.server.rpc.timeout.min} and {@code max}, and what its logs say about them. An idle leader sends a
 * heartbeat every half of the minimum, so the minimum is two {@linkplain Timeouts#heartbeat heartbeat intervals}.
 */
final class RatisTimeouts implements IndexedLogParser {
    private static final LogVocabulary VOCABULARY = new LogVocabulary(RatisTimeouts.class);
    /** The default of {@code raft.server.close.threshold}: a server shuts down after a longer JVM pause. */
    private static final Duration CLOSE_THRESHOLD = Duration.ofSeconds(60);

    private static final String STEP_DOWN_WAIT = "raft.server.leaderelection.leader.step-down.wait-time";

    /** Products put their own prefix before the properties that they pass on. */
    private static final Pattern SERVER_PROPERTY = Pattern.compile("(?:^|\\.)(raft\\.(?:server|grpc)\\..+)");

    private static final Pattern PAUSE = Pattern.compile(
            "pause in JVM or host machine (?:\\(eg GC\\): pause of )?approximately " + LOGGED + "(?:[ .]|$)");
    /** The lines that continue the message of a pause. */
    private static final Pattern PAUSE_DETAIL = Pattern.compile("GC pool '|No GCs detected");

    private static final Pattern LEADER =
            Pattern.compile(": change Leader from (?<previous>\\S+) to (?<leader>\\S+) at term (?<term>\\d{1,18})");
    private static final String DIVISION = "([\\w.-]++)[@:](group-\\w++)(?:->([\\w.-]+?)-[A-Z][a-z])?";
    private static final Pattern WRITER = Pattern.compile("(?:^|[-:\\])] ++|\\d )" + DIVISION);

    /** In a product's own message, only the name of the thread shows the writer. */
    private static final Pattern THREAD = Pattern.compile(" \\[" + DIVISION);

    private static final Pattern NEW_GROUP = Pattern.compile("new RaftServerImpl for (group-\\w++)");
    private static final Pattern VOTERS = Pattern.compile("set configuration [^\\[]*+\\[([^\\]\\[]++)\\]");
    private static final String[] FAILED_CAMPAIGN = {
        ": result REJECTED", ": result TIMEOUT", "Election REJECTED", "Election TIMEOUT"
    };
    private static final Pattern LONG_SLEEP = Pattern.compile("Unexpected long sleep.* took extra " + LOGGED);
    private static final Pattern SILENCE = Pattern.compile("lastRpc(?:Elapsed)?Time:" + LOGGED);
    private static final Pattern ERROR = Pattern.compile("(?:Exception|Error): (?!.*(?:Exception|Error): )(.+)");
    private static final String[] CLOSED = {
        "UNAVAILABLE: io exception", "UNAVAILABLE: Network closed", "Connection refused"
    };

    /** The first line of a stack trace, or of its cause. */
    private static final Pattern THROWN =
            Pattern.compile("(?:Caused by: |Exception in thread .*\" )?[\\w.$]+(?:Exception|Error)\\b");

    /** The thread and the logger, which precede the message in the usual layouts. */
    private static final Pattern HEADER = Pattern.compile("^.{0,300}?(?: -|:) ++");

    private static final Pattern LOGGER = Pattern.compile("org\\.apache\\.ratis\\.[\\w.$]++(?<!Exception)");
    /** What concerns the cluster only if Ratis logs it. A full disk concerns it in any case. */
    private static final Set<LogEvent.Symptom.Kind> ONLY_FROM_RATIS = Set.of(
            LogEvent.Symptom.Kind.UNKNOWN_WARNING, LogEvent.Symptom.Kind.UNKNOWN_ERROR, LogEvent.Symptom.Kind.MISMATCH);

    private static final Pattern TERM = Pattern.compile(" at term (\\d{1,18})");

    private static final Pattern MIN = Pattern.compile("raft\\.server\\.rpc\\.timeout\\.min = " + LOGGED);
    private static final Pattern MAX = Pattern.compile("raft\\.server\\.rpc\\.timeout\\.max = " + LOGGED);

    @Override
    public String displayName() {
        return "Apache Ratis";
    }

    @Override
    public Timer timer() {
        return Timer.SLEEPING;
    }

    @Override
    public List<DeploymentProfile> deployments() {
        return List.of(RatisDeployment.values());
    }

    @Override
    public Map<String, String> settings(Timeouts timeouts) {
        String election = timeouts.election().toMillis() + "ms";
        return Map.of(
                "heartbeat",
                timeouts.heartbeat().toMillis() + "ms",
                "election-timeout",
                election,
                "pre-vote",
                "on",
                // Linearizable reads in Ratis 3.3.0 can be stale with any timeouts, so every setting would fail the
                // consistency check.
                "read",
                "logged",
                // By default, a leader that steps down cannot campaign for ten seconds, which delays the next failover.
                "step-down-wait",
                election);
    }

    @Override
    public Optional<String> settingFor(String configurationKey) {
        return find(SERVER_PROPERTY, configurationKey);
    }

    @Override
    public List<String> departures(Map<String, String> stated) {
        List<String> departures = new ArrayList<>();
        if (!stated.containsKey(STEP_DOWN_WAIT) && !stated.containsKey("step-down-wait")) {
            departures.add(
                    STEP_DOWN_WAIT + " is the maximum timeout, not the default of 10 s; state it to test yours.");
        }
        if (!stated.containsKey("read")) {
            departures.add("Reads go through the log; see --set read.");
        }
        return departures;
    }

    @Override
    public String describe(Timeouts timeouts) {
        return "min " + Timeouts.format(min(timeouts)) + "/max " + Timeouts.format(timeouts.election());
    }

    @Override
    public List<String> sideEffects(Timeouts current, Timeouts proposed) {
        return List.of("If leader leases are enabled, their length changes with rpc.timeout.min.");
    }

    @Override
    public Optional<String> pauseWarning(Duration pause) {
        return pause.compareTo(CLOSE_THRESHOLD) > 0
                ? Optional.of("By default, Apache Ratis also shuts down after a pause of more than 60 s.")
                : Optional.empty();
    }

    @Override
    public List<LogEvent> parseLog(IndexedText line) {
        String text = line.text();
        if (text.startsWith("{\"level\"") || text.startsWith("\tat ")) {
            return List.of(); // the bulk of other logs, and of stack traces
        }
        List<LogEvent> events = new ArrayList<>();
        Matcher writer = WRITER.matcher(text);
        boolean thrown =
                line.containsAny("Exception", "Error") && THROWN.matcher(text).lookingAt(); // may quote another member
        boolean named = !thrown
                && line.contains("group-")
                && (findWriter(writer, line) || writer.usePattern(THREAD).find(0));
        if (named) {
            events.add(new LogEvent.Identity(Optional.of(writer.group(1)), Optional.of(writer.group(1))));
        }
        Optional<String> group = named
                ? Optional.of(writer.group(2))
                : line.contains("for group-") ? find(NEW_GROUP, text) : Optional.empty();
        if (group.isPresent()
                || line.contains("@group-")
                || line.contains("org.apache.ratis")
                || PAUSE_DETAIL.matcher(text).lookingAt()) {
            events.add(new LogEvent.Routine(line.contains("INFO"), group.orElse("")));
        }
        if (!events.addAll(events(line))) {
            classify(line, thrown, named ? Objects.toString(writer.group(3), "") : "", events);
        }
        return List.copyOf(events);
    }

    /** Finds the first match of {@link #WRITER}. Tries only the words that name a group, each from its delimiter. */
    private static boolean findWriter(Matcher writer, IndexedText line) {
        String text = line.text();
        int group = line.indexOf("group-");
        while (group >= 0) {
            int start = text.lastIndexOf(' ', group);
            while (start > 0 && text.charAt(start) == ' ') {
                start--;
            }
            if (writer.useAnchoringBounds(false)
                    .region(Math.max(0, start), text.length())
                    .lookingAt()) {
                return true;
            }
            int next = text.indexOf(' ', group);
            group = next < 0 ? -1 : text.indexOf("group-", next);
        }
        return false;
    }

    /** Adds what the vocabulary says about a line, which may be one of the product that embeds Ratis. */
    private static void classify(IndexedText line, boolean thrown, String peer, List<LogEvent> events) {
        String text = line.text();
        LogLine parsed = LogLine.ofText(text);
        VOCABULARY
                .classify(line, Optional.of(parsed.level()).filter(any -> !thrown))
                .filter(kind -> !thrown || !kind.isUnexplained())
                .map(kind -> !thrown && ONLY_FROM_RATIS.contains(kind) && !isOwn(line)
                        ? LogEvent.Symptom.Kind.APPLICATION
                        : kind)
                .ifPresent(kind -> {
                    if (VOCABULARY.isOwn(line)) {
                        events.add(new LogEvent.Routine(false, ""));
                    }
                    String detail = kind.isUnexplained()
                            ? HEADER.matcher(parsed.message()).replaceFirst("")
                            : error(line);
                    events.add(new LogEvent.Symptom(
                            kind,
                            peer,
                            detail,
                            DurationText.logged(SILENCE, text, line.indexOf("lastRpc"))
                                    .orElse(Duration.ZERO)));
                    if (!peer.isEmpty() && line.containsAny(CLOSED)) {
                        events.add(new LogEvent.PeerClosed(peer));
                    }
                });
    }

    /** Returns whether Ratis wrote a line. The product's own lines may quote its exceptions. */
    private static boolean isOwn(IndexedText line) {
        return findWriter(WRITER.matcher(line.text()), line)
                || LOGGER.matcher(line.text()).find()
                || VOCABULARY.isOwn(line);
    }

    private static String error(IndexedText line) {
        int from = line.indexOfAny("Exception: ", "Error: ");
        Matcher error = ERROR.matcher(line.text());
        return from >= 0 && error.find(from) ? error.group(1) : "";
    }

    private static List<LogEvent> events(IndexedText line) {
        String text = line.text();
        if (line.contains("@group-") && text.endsWith(": shutdown")) {
            return List.of(new LogEvent.Stop());
        }
        if (line.contains("pause in JVM")) {
            return List.of(DurationText.logged(PAUSE, text)
                    .<LogEvent>map(length -> new LogEvent.Stall(length, LogEvent.Stall.Kind.PAUSE))
                    .orElseGet(LogEvent.Malformed::new));
        }
        if (line.contains("Unexpected long sleep")) {
            return DurationText.logged(LONG_SLEEP, text)
                    .<LogEvent>map(length -> new LogEvent.Stall(length, LogEvent.Stall.Kind.PAUSE))
                    .stream()
                    .toList();
        }
        if (line.contains("Lost leadership on term")
                || (line.contains("changes role") && line.contains("LOST_MAJORITY"))) {
            return List.of(new LogEvent.QuorumLost());
        }
        if (line.contains("LeaderElection") && line.containsAny(FAILED_CAMPAIGN)) {
            return List.of(new LogEvent.Campaign(true));
        }
        if (line.contains("set configuration")) {
            return find(VOTERS, text).<LogEvent>map(peers -> new LogEvent.Voters(peers.split(", ", -1).length)).stream()
                    .toList();
        }
        if (line.contains(": change Leader from ")) {
            return leader(text);
        }
        if (line.contains("start as a follower") || line.contains("for startAsFollower")) {
            return List.of(new LogEvent.Start(line.contains("start as") ? 0 : 1));
        }
        if (line.contains("@group-") && line.contains(": changes role from")) {
            return TERM.matcher(text)
                    .results()
                    .<LogEvent>map(term -> new LogEvent.Term(Long.parseLong(term.group(1)), Optional.empty()))
                    .toList();
        }
        if (line.contains("start transferring leadership") || line.contains("receive startLeaderElection")) {
            return List.of(new LogEvent.Transfer());
        }
        if (line.contains("rpc.timeout.")) {
            return Stream.<LogEvent>concat(
                            DurationText.logged(MIN, text)
                                    .map(min -> new LogEvent.Heartbeat(min.dividedBy(2)))
                                    .stream(),
                            DurationText.logged(MAX, text).map(LogEvent.ElectionTimeout::new).stream())
                    .toList();
        }
        return List.of();
    }

    private static List<LogEvent> leader(String line) {
        Matcher found = LEADER.matcher(line);
        if (!found.find()) {
            return List.of(new LogEvent.Malformed());
        }
        long term = Long.parseLong(found.group("term"));
        return found.group("leader").equals("null")
                ? List.of(new LogEvent.Term(term, Optional.of(found.group("previous"))))
                : List.of(new LogEvent.Leader(term, found.group("leader"), Optional.empty(), term <= 1));
    }

    private static Optional<String> find(Pattern pattern, String line) {
        return pattern.matcher(line).results().map(found -> found.group(1)).findFirst();
    }

    @Override
    public String unloggedStalls() {
        return "Apache Ratis logs only JVM pauses above 300 ms (500 ms before version 3).";
    }

    static Duration min(Timeouts timeouts) {
        return timeouts.heartbeat().multipliedBy(2);
    }
}
