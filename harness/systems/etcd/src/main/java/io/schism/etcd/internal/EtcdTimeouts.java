package io.schism.etcd.internal;

import static io.schism.api.spi.admin.DurationText.JSON_VALUE;
import static io.schism.api.spi.admin.DurationText.LOGGED;

import io.schism.api.spi.admin.DurationText;
import io.schism.api.spi.admin.LogVocabulary;
import io.schism.api.spi.system.ConfigurationImport;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.LogEvent.Symptom;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.etcd.internal.configuration.EtcdImport;
import io.schism.results.spi.logtext.LogLine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Timer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** etcd's {@code --heartbeat-interval} and {@code --election-timeout}, and what its logs and metrics say about them. */
final class EtcdTimeouts implements TimeoutModel, ConfigurationImport {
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

    private static final Pattern OWN_LINE = Pattern.compile(
            "[\"\\t ](?:etcdserver|etcdmain|embed|mvcc|rafthttp|wal|fileutil|traceutil|v3rpc|v3compactor|etcdhttp|membership)/\\w+\\.go"
                    + "|\\d [INWEC] \\| ");
    /** These make up most of a log, and are faster to find than {@link #OWN_LINE}. */
    private static final String[] OWN_MESSAGES = {
        "scheduled compaction", "request took too long", "is starting a new election", "\"traceutil/trace.go"
    };

    private static final List<String> START_STEPS = List.of(
            "starting an etcd server",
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
    public List<LogEvent> parseLog(String line) {
        List<LogEvent> events = new ArrayList<>();
        Optional<String> id = find(ID, line, "member", "term", "stepped down");
        Optional<String> name = find(NAME, line, "etcd server", "name = ", "published");
        if (id.isPresent() || name.isPresent()) {
            events.add(new LogEvent.Identity(id, name));
        }
        if (containsAny(line, OWN_MESSAGES) || OWN_LINE.matcher(line).find()) {
            events.add(new LogEvent.Routine(containsAny(line, "\"info\"", "\tinfo\t", " I | ", "compaction"), ""));
        }
        if (line.contains("heartbeat")) {
            DurationText.logged(HEARTBEAT, line).map(LogEvent.Heartbeat::new).ifPresent(events::add);
        }
        if (line.contains("election")) {
            DurationText.logged(ELECTION_TIMEOUT, line)
                    .map(LogEvent.ElectionTimeout::new)
                    .ifPresent(events::add);
        }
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
        Matcher term = TERM.matcher(line);
        if (line.contains("term") && term.find()) {
            events.add(new LogEvent.Term(Long.parseLong(term.group(2)), Optional.ofNullable(term.group(1))));
        } else if (containsAny(line, "slow fdatasync", "sync duration of")) {
            events.add(stall(line, SLOW_SYNC, LogEvent.Stall.Kind.FSYNC));
        } else if (line.contains("failed to send out heartbeat")) {
            events.add(stall(line, LATE_HEARTBEAT, LogEvent.Stall.Kind.LATE_HEARTBEAT));
        } else if (containsAny(line, "raft.node: ", " changed leader from ", " became leader at term")) {
            events.add(leader(line));
        } else if (containsAny(line, "closing etcd server", "signal, shutting down")) {
            events.add(new LogEvent.Stop());
        } else if (line.contains("since quorum is not active")) {
            events.add(new LogEvent.QuorumLost());
        } else if (containsAny(
                line,
                "starts to transfer leadership",
                "leadership transfer starting",
                "and starts an election to get leadership")) {
            events.add(new LogEvent.Transfer());
        } else {
            classify(line, events);
        }
        return events;
    }

    /** Returns what a line says about the health of the cluster, apart from stalls and leaders. */
    private static List<LogEvent> symptoms(String line) {
        List<LogEvent> events = new ArrayList<>();
        find(REMOVED, line, "removed member")
                .ifPresent(peer -> events.addAll(List.of(
                        new LogEvent.Routine(false, ""),
                        new Symptom(Symptom.Kind.PEER_REMOVED, peer, "", Duration.ZERO))));
        find(CLUSTER_ID, line, "cluster-id", "in cluster")
                .map(LogEvent.ClusterId::new)
                .ifPresent(events::add);
        if (containsAny(line, "became candidate at", "became pre-candidate at")) {
            events.add(new LogEvent.Campaign(line.contains("pre-candidate")));
        }
        Matcher higher = HIGHER_TERM.matcher(line);
        if (line.contains("higher term") && higher.find()) {
            events.add(new LogEvent.HigherTerm(higher.group(1), Long.parseLong(higher.group(2))));
        }
        return events;
    }

    /** Adds what the vocabulary says about a line. Keys and values in its other fields must not pass for a message. */
    private static void classify(String line, List<LogEvent> events) {
        Matcher header = LEVEL.matcher(line);
        Optional<String> level = header.find()
                ? IntStream.rangeClosed(1, header.groupCount())
                        .mapToObj(header::group)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .map(name -> CAPNSLOG_LEVELS.getOrDefault(name, name))
                : Optional.empty();
        Optional<String> field = find(ERROR, line, "\"error\"", "\"alarm\"", "\"reason\"");
        String message = find(MESSAGE, line, "\"msg\"")
                .map(text -> text + field.map(": "::concat).orElse(""))
                .orElseGet(() -> line.substring(level.isPresent() ? header.end() : 0));
        boolean fatal = level.filter(List.of("fatal", "panic")::contains).isPresent();
        VOCABULARY.classify(message, level.map(LogLine.Level::named)).ifPresent(found -> {
            if (VOCABULARY.isOwn(message)) {
                events.add(new LogEvent.Routine(false, ""));
            }
            Symptom.Kind kind =
                    fatal && found.compareTo(Symptom.Kind.FATAL_ERROR) > 0 ? Symptom.Kind.FATAL_ERROR : found;
            String detail = fatal || kind.isUnexplained()
                    ? message
                    : field.or(() -> find(TEXT_ERROR, message, "error", "connect"))
                            .orElse("");
            events.add(new Symptom(
                    kind,
                    find(PEER, line, "peer", "member", "Msg", "dropped").orElse(""),
                    detail,
                    DurationText.logged(TOOK, line).orElse(Duration.ZERO)));
        });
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
    private static Optional<String> find(Pattern pattern, String line, String... markers) {
        if (!containsAny(line, markers)) {
            return Optional.empty();
        }
        Matcher found = pattern.matcher(line);
        return found.find() ? Optional.of(found.group(1)) : Optional.empty();
    }

    private static boolean containsAny(String line, String... markers) {
        for (String marker : markers) {
            if (line.contains(marker)) {
                return true;
            }
        }
        return false;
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
