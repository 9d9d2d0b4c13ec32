package io.schism.etcd.internal;

import static io.schism.api.spi.admin.DurationText.JSON_VALUE;
import static io.schism.api.spi.admin.DurationText.LOGGED;

import io.schism.api.spi.admin.DurationText;
import io.schism.api.spi.admin.IndexedLogParser;
import io.schism.api.spi.admin.LogVocabulary;
import io.schism.api.spi.system.ConfigurationImport;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.LogEvent.Symptom;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.text.IndexedText;
import io.schism.etcd.internal.configuration.EtcdImport;
import io.schism.results.spi.logtext.LogLine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Timer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** etcd's {@code --heartbeat-interval} and {@code --election-timeout}, and what its logs and metrics say about them. */
final class EtcdTimeouts implements IndexedLogParser, ConfigurationImport {
    private static final LogVocabulary VOCABULARY = new LogVocabulary(EtcdTimeouts.class);
    /** The default {@code --leader-elect-renew-deadline} of Kubernetes controllers. */
    private static final Duration RENEW_DEADLINE = Duration.ofSeconds(10);

    private static final List<Pattern> SLOW_SYNC = List.of(
            Pattern.compile("\"took" + JSON_VALUE + LOGGED + "\\\\*\""),
            Pattern.compile("sync duration of " + LOGGED + ","));
    /** The length of the stall is the sum of the durations in the capture groups. */
    private static final List<Pattern> LATE_HEARTBEAT = List.of(
            Pattern.compile("^(?=.*expected-duration" + JSON_VALUE + LOGGED + ").*exceeded-duration" + JSON_VALUE
                    + LOGGED + "\\\\*\""),
            // The capnslog format prints the heartbeat interval and the time by which a heartbeat exceeded two
            // intervals. Capture the interval twice, so that the groups add up to the stall.
            Pattern.compile("on time \\(exceeded the (?=" + LOGGED + ")" + LOGGED + " timeout for " + LOGGED + "[,)]"));

    private static final Pattern LEADER = Pattern.compile("\\b(?<member>\\p{XDigit}+) (?:became leader|"
            + "(?:elected leader|changed leader from (?<previous>\\p{XDigit}+) to) (?<leader>\\p{XDigit}+))"
            + " at term (?<term>\\d{1,18})");
    private static final Pattern NAME = Pattern.compile("(?:(?:starting an|closing) etcd server.*?\"name" + JSON_VALUE
            + "|(?:^|embed: |etcdserver: )name = |published .*?\\{Name:)([\\w.-]{1,63})");
    private static final Pattern ID = Pattern.compile("(?:\"local-member-id" + JSON_VALUE
            + "|raft\\.node: |newRaft |starting member "
            + "|(?<!\\w)(?=\\p{XDigit}++ (?:became [flcp]|stepped down|\\[term)))(\\p{XDigit}++)(?=[ \"\\\\])");
    private static final Pattern TERM = Pattern.compile(
            "(?:(?:became (?:follower|candidate)|lost leader (\\p{XDigit}+)) at term|(?:\\[|\\], )term:) (\\d{1,18})");
    private static final Pattern VOTERS = Pattern.compile("switched to configuration voters=\\(([^)]+)\\)");
    private static final Pattern PRE_VOTE = Pattern.compile("\"pre-vote\": ?(true|false)");
    private static final Pattern PEER_CLOSED =
            Pattern.compile("failed to (?:read|dial) (\\p{XDigit}+) on .*(?:EOF|connection refused|connection reset)");
    /** The other member that a line is about, in the structured format or in that of capnslog. */
    private static final Pattern PEER = Pattern.compile("(?:(?:peer|remote-member)-id" + JSON_VALUE
            + "|(?:peer|member|Vote from|dropped Msg\\w+ to|internal raft message to) )(\\p{XDigit}++)\\b");
    /** The level in zap's JSON and console formats, in capnslog, and in the Raft library. The message follows. */
    private static final Pattern LEVEL =
            Pattern.compile("\"level\": ?\"(\\w++)\"|\t(debug|info|warn|error|fatal|panic)\t"
                    + "|\\d ([DINWEC]) \\| |^raft\\S++ \\S++ ([A-Z]++): |^(?=(panic|fatal)(?: error)?: )");

    private static final Map<String, String> CAPNSLOG_LEVELS = Map.of("W", "warn", "E", "error", "C", "fatal");
    private static final String JSON_STRING = "\": ?\"((?:[^\"\\\\]++|\\\\.)*+)";
    private static final Pattern MESSAGE = Pattern.compile("\"msg" + JSON_STRING);
    private static final Pattern ERROR = Pattern.compile("\"(?:error|alarm|reason)" + JSON_STRING);
    private static final Pattern TEXT_ERROR = Pattern.compile("(?:could not connect: |error[: ]\\W?)([^\"(]*[^\"( ])");
    private static final Pattern TOOK =
            Pattern.compile("(?:\"(?:took|timeout)" + JSON_VALUE + "|too long [(\\[])" + LOGGED);

    private static final Pattern HIGHER_TERM =
            Pattern.compile("received a MsgAppResp message with higher term from (\\p{XDigit}+) \\[term: (\\d{1,18})");
    private static final Pattern REMOVED = Pattern.compile("(?<!already )removed member(?:.*?\"removed-remote-peer-id"
            + JSON_VALUE + "| (?=\\S+ from cluster))(\\p{XDigit}+)");
    /** A member logs the ID 0 until it has read its own. */
    private static final Pattern CLUSTER_ID = Pattern.compile(
            "(?:\"cluster-id" + JSON_VALUE + "|starting member \\S+ in cluster )([1-9a-f]\\p{XDigit}*+)");

    private static final Pattern OWN_CALLER = Pattern.compile(
            "[\"\\t ](?:etcdserver|etcdmain|embed|mvcc|rafthttp|wal|fileutil|traceutil|v3rpc|v3compactor|etcdhttp|membership)/\\w+\\.go");
    private static final Pattern CAPNSLOG_HEADER = Pattern.compile("\\d [INWEC] \\| ");
    /** These make up most of a log, and are faster to find than {@link #OWN_CALLER}. */
    private static final String[] OWN_MESSAGES = {
        "scheduled compaction", "request took too long", "is starting a new election", "\"traceutil/trace.go"
    };

    private static final List<String> START_STEPS = List.of(
            StartupSettings.MESSAGE,
            "embed: name = ",
            "starting local member",
            "starting member ",
            "newRaft ",
            "starting etcd server");
    private static final Pattern ELECTION_TIMEOUT =
            Pattern.compile("(?:\"election-timeout" + JSON_VALUE + "| election = )" + LOGGED);
    private static final Pattern HEARTBEAT = Pattern.compile(
            "(?:\"heartbeat-interval" + JSON_VALUE + "|on time \\(exceeded the | heartbeat = )" + LOGGED);

    @Override
    public String displayName() {
        return "etcd";
    }

    @Override
    public Timer timer() {
        return Timer.TICKING;
    }

    @Override
    public Imported importConfiguration(Server server, SystemOptions options, boolean lockStep) {
        return EtcdImport.of(server, options, lockStep);
    }

    @Override
    public Optional<String> dataDirectory(Server server, boolean complete) {
        return EtcdImport.dataDirectory(server, complete);
    }

    @Override
    public Optional<String> renderedBy(DeploymentProfile product) {
        return product instanceof EtcdDeployment deployment ? deployment.rendered() : Optional.empty();
    }

    @Override
    public boolean isSetting(Assignment key) {
        return EtcdImport.isSetting(key);
    }

    @Override
    public List<DeploymentProfile> deployments() {
        return List.of(EtcdDeployment.values());
    }

    @Override
    public Map<String, String> settings(Timeouts timeouts) {
        return Map.of(
                "heartbeat", timeouts.heartbeat().toMillis() + "ms",
                "election-timeout", timeouts.election().toMillis() + "ms",
                "pre-vote", "on");
    }

    @Override
    public boolean supportsRollout() {
        return true;
    }

    @Override
    public List<String> sideEffects(Timeouts current, Timeouts proposed) {
        List<String> effects = new ArrayList<>();
        if (minLeaseSeconds(proposed) != minLeaseSeconds(current)) {
            effects.add("The minimum lease TTL becomes " + minLeaseSeconds(proposed) + " s (now "
                    + minLeaseSeconds(current) + " s), so locks and sessions of dead clients last at least that long.");
            effects.add("During the rollout, each member applies its own minimum, so a lease that was granted for "
                    + Math.max(minLeaseSeconds(proposed), minLeaseSeconds(current)) + " s can end after "
                    + Math.min(minLeaseSeconds(proposed), minLeaseSeconds(current))
                    + " s. First make all clients request at least the longer TTL.");
        }
        if (proposed.election().multipliedBy(2).compareTo(RENEW_DEADLINE) > 0) {
            effects.add("A failover can outlast the 10 s in which Kubernetes controllers must renew their leader"
                    + " lease, which makes them restart.");
        }
        return effects;
    }

    @Override
    public Optional<Duration> minLeaseTtl(Timeouts timeouts) {
        return Optional.of(Duration.ofSeconds(minLeaseSeconds(timeouts)));
    }

    /** Returns the shortest TTL that etcd grants, in seconds: 1.5 election timeouts in whole ticks, rounded up. */
    private static long minLeaseSeconds(Timeouts timeouts) {
        long ticks = timeouts.election().dividedBy(timeouts.heartbeat());
        return (timeouts.heartbeat().multipliedBy(3 * ticks / 2).toMillis() + 999) / 1000;
    }

    @Override
    public List<LogEvent> parseLog(IndexedText line) {
        String text = line.text();
        List<LogEvent> events = new ArrayList<>();
        Optional<String> id = writerId(line);
        Optional<String> name = find(NAME, line, "etcd server", "name = ", "published");
        if (id.isPresent() || name.isPresent()) {
            events.add(new LogEvent.Identity(id, name));
        }
        if (isOwn(line)) {
            events.add(new LogEvent.Routine(line.containsAny("\"info\"", "\tinfo\t", " I | ", "compaction"), ""));
        }
        DurationText.logged(
                        HEARTBEAT, text, line.indexOfAny("\"heartbeat-interval", "on time (exceeded", " heartbeat = "))
                .ifPresent(interval -> events.add(new LogEvent.Heartbeat(interval)));
        DurationText.logged(ELECTION_TIMEOUT, text, line.indexOfAny("\"election-timeout", " election = "))
                .ifPresent(timeout -> events.add(new LogEvent.ElectionTimeout(timeout)));
        find(PRE_VOTE, line, "pre-vote")
                .ifPresent(value -> events.add(new LogEvent.PreVote(Boolean.parseBoolean(value))));
        find(VOTERS, line, "voters").ifPresent(ids -> events.add(new LogEvent.Voters(ids.split(" ", -1).length)));
        find(PEER_CLOSED, line, "failed to").ifPresent(peer -> events.add(new LogEvent.PeerClosed(peer)));
        for (String step : START_STEPS) {
            if (line.contains(step)) {
                events.add(new LogEvent.Start(START_STEPS.indexOf(step)));
            }
        }
        events.addAll(symptoms(line));
        MatchResult term = search(TERM, line, line.indexOfAny("became ", "lost leader ", "[term:", "], term:"));
        if (term != null) {
            events.add(new LogEvent.Term(Long.parseLong(term.group(2)), Optional.ofNullable(term.group(1))));
        } else if (line.containsAny("slow fdatasync", "sync duration of")) {
            events.add(stall(text, SLOW_SYNC, LogEvent.Stall.Kind.FSYNC));
        } else if (line.contains("failed to send out heartbeat")) {
            events.add(stall(text, LATE_HEARTBEAT, LogEvent.Stall.Kind.LATE_HEARTBEAT));
        } else if (line.containsAny("raft.node: ", " changed leader from ", " became leader at term")) {
            events.add(leader(text));
        } else if (line.containsAny("closing etcd server", "signal, shutting down")) {
            events.add(new LogEvent.Stop());
        } else if (line.contains("since quorum is not active")) {
            events.add(new LogEvent.QuorumLost());
        } else if (line.containsAny(
                "starts to transfer leadership",
                "leadership transfer starting",
                "and starts an election to get leadership")) {
            events.add(new LogEvent.Transfer());
        } else {
            classify(line, events);
        }
        return events;
    }

    private static Optional<String> writerId(IndexedText line) {
        if (!line.containsAny("member", "term", "stepped down")) {
            return Optional.empty();
        }
        return line.containsAny(" became ", " stepped down", " [term")
                ? firstGroup(ID, line, 0)
                : findAt(ID, line, "\"local-member-id", "raft.node: ", "newRaft ", "starting member ");
    }

    private static boolean isOwn(IndexedText line) {
        return line.containsAny(OWN_MESSAGES)
                || search(CAPNSLOG_HEADER, line, levelStart(line.indexOf(" | "))) != null
                || hasOwnCaller(line.text());
    }

    /** Tries {@link #OWN_CALLER} only before the last directory of each Go file. */
    private static boolean hasOwnCaller(String line) {
        int file = line.indexOf(".go");
        while (file >= 0) {
            int start = line.lastIndexOf('/', file) - 1;
            while (start >= 0 && Character.isLetterOrDigit(line.charAt(start))) {
                start--;
            }
            if (start >= 0
                    && OWN_CALLER.matcher(line).region(start, line.length()).lookingAt()) {
                return true;
            }
            int slash = line.indexOf('/', file);
            file = slash < 0 ? -1 : line.indexOf(".go", slash);
        }
        return false;
    }

    /** Returns where the match of a level may start, given the index of its marker, which capnslog prints last. */
    private static int levelStart(int marker) {
        return marker < 0 ? -1 : Math.max(0, marker - "0 I".length());
    }

    /** Returns what a line says about the health of the cluster, apart from stalls and leaders. */
    private static List<LogEvent> symptoms(IndexedText line) {
        List<LogEvent> events = new ArrayList<>();
        find(REMOVED, line, "removed member")
                .ifPresent(peer -> events.addAll(List.of(
                        new LogEvent.Routine(false, ""),
                        new Symptom(Symptom.Kind.PEER_REMOVED, peer, "", Duration.ZERO))));
        findAt(CLUSTER_ID, line, "\"cluster-id", "starting member ")
                .map(LogEvent.ClusterId::new)
                .ifPresent(events::add);
        if (line.containsAny("became candidate at", "became pre-candidate at")) {
            events.add(new LogEvent.Campaign(line.contains("pre-candidate")));
        }
        MatchResult higher = search(HIGHER_TERM, line, line.indexOf("received a MsgAppResp"));
        if (higher != null) {
            events.add(new LogEvent.HigherTerm(higher.group(1), Long.parseLong(higher.group(2))));
        }
        return events;
    }

    /** Adds what the vocabulary says about a line. Keys and values in its other fields must not pass for a message. */
    private static void classify(IndexedText line, List<LogEvent> events) {
        String text = line.text();
        boolean leading = text.startsWith("raft") || text.startsWith("panic") || text.startsWith("fatal");
        MatchResult header = search(
                LEVEL,
                line,
                leading || text.startsWith("{\"level") ? 0 : levelStart(line.indexOfAny("\"level\"", "\t", " | ")));
        Optional<String> level = Optional.ofNullable(header).map(EtcdTimeouts::levelName);
        Optional<String> field = findAt(ERROR, line, "\"error\"", "\"alarm\"", "\"reason\"");
        String message = findAt(MESSAGE, line, "\"msg\"")
                .map(stated -> field.isEmpty() ? stated : stated + ": " + field.get())
                .orElseGet(() -> text.substring(header == null ? 0 : header.end()));
        IndexedText indexed = line.derive(message);
        boolean fatal = level.filter(name -> name.equals("fatal") || name.equals("panic"))
                .isPresent();
        VOCABULARY.classify(indexed, level.map(LogLine.Level::named)).ifPresent(found -> {
            if (VOCABULARY.isOwn(indexed)) {
                events.add(new LogEvent.Routine(false, ""));
            }
            Symptom.Kind kind =
                    fatal && found.compareTo(Symptom.Kind.FATAL_ERROR) > 0 ? Symptom.Kind.FATAL_ERROR : found;
            String detail = fatal || kind.isUnexplained()
                    ? message
                    : field.or(() -> findAt(TEXT_ERROR, indexed, "error", "could not connect: "))
                            .orElse("");
            events.add(new Symptom(
                    kind,
                    peer(line),
                    detail,
                    DurationText.logged(TOOK, text, line.indexOfAny("\"took", "\"timeout", "too long "))
                            .orElse(Duration.ZERO)));
        });
    }

    private static String levelName(MatchResult header) {
        int group = 1;
        while (header.start(group) < 0) {
            group++;
        }
        String name = header.group(group);
        return CAPNSLOG_LEVELS.getOrDefault(name, name);
    }

    private static String peer(IndexedText line) {
        return line.containsAny("peer", "member", "dropped", "Msg")
                ? findAt(PEER, line, "peer", "remote-member", "member ", "Vote from", "dropped Msg", "internal raft")
                        .orElse("")
                : "";
    }

    private static LogEvent stall(String line, List<Pattern> patterns, LogEvent.Stall.Kind kind) {
        return patterns.stream()
                .flatMap(pattern -> DurationText.logged(pattern, line).stream())
                .<LogEvent>map(length -> new LogEvent.Stall(length, kind))
                .findFirst()
                .orElseGet(LogEvent.Malformed::new);
    }

    private static LogEvent leader(String line) {
        Matcher found = LEADER.matcher(line);
        if (!found.find()) {
            return new LogEvent.Malformed();
        }
        long term = Long.parseLong(found.group("term"));
        return new LogEvent.Leader(
                term,
                found.group("leader") == null ? found.group("member") : found.group("leader"),
                Optional.ofNullable(found.group("previous")),
                term <= 2); // members bootstrap in term 1
    }

    /** Returns the first capture group. The markers spare most lines the slow search. */
    private static Optional<String> find(Pattern pattern, IndexedText line, String... markers) {
        return firstGroup(pattern, line, line.containsAny(markers) ? 0 : -1);
    }

    /** Returns the first capture group of a pattern whose every match begins with one of the {@code starts}. */
    private static Optional<String> findAt(Pattern pattern, IndexedText line, String... starts) {
        return firstGroup(pattern, line, line.indexOfAny(starts));
    }

    private static Optional<String> firstGroup(Pattern pattern, IndexedText line, int from) {
        MatchResult found = search(pattern, line, from);
        return found == null ? Optional.empty() : Optional.of(found.group(1));
    }

    /** Returns the first match from an index; null if there is none, or if the index is negative. */
    private static @Nullable MatchResult search(Pattern pattern, IndexedText line, int from) {
        if (from < 0) {
            return null;
        }
        Matcher found = pattern.matcher(line.text());
        return found.find(from) ? found : null;
    }

    @Override
    public String unloggedStalls() {
        return "etcd logs only fsyncs above 1 s and heartbeats that are two intervals late.";
    }

    @Override
    public Optional<MetricNames> metrics() {
        return Optional.of(new MetricNames(
                "etcd_disk_wal_fsync_duration_seconds",
                "etcd_disk_backend_commit_duration_seconds",
                "etcd_network_peer_round_trip_time_seconds",
                "etcd_server_leader_changes_seen_total",
                "etcd_server_heartbeat_send_failures_total",
                "etcd_server_id",
                "etcd_network_known_peers",
                "etcd_network_active_peers",
                "etcd_server_has_leader",
                List.of("server_id", "Remote", "To")));
    }
}
