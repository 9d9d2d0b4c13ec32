package io.schism.results.spi.spec;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A key of a {@link TestSpec}. Each is declared once, here; the option of {@code schism test}, its help, the key in a
 * {@link TestFile} and the JSON Schema derive from that declaration. Sizes are in bytes. Immutable.
 *
 * @param <T> the type of its values
 */
public final class TestKey<T> {

    private static final Map<String, TestKey<?>> BY_NAME = new LinkedHashMap<>();

    public static final TestKey<String> SYSTEM = key(Section.CLUSTER, "system", ValueTypes.TEXT)
            .label("NAME")
            .withTraits(Trait.COMMON)
            .declare("System: {values} (default: the first).");

    public static final TestKey<Integer> NODES = key(Section.CLUSTER, "nodes", ValueTypes.INTEGER)
            .label("N")
            .withTraits(Trait.COMMON)
            .declare(
                    "Cluster size (default: 5; your own system sets its own).",
                    "With --env ssh, the default is one node per host.");

    public static final TestKey<String> ENV = key(Section.CLUSTER, "env", ValueTypes.TEXT)
            .label("NAME")
            .withTraits(Trait.COMMON)
            .declare("Where nodes run: {values} (default: the first).");

    public static final TestKey<String> BINARY = key(Section.CLUSTER, "binary", ValueTypes.PROGRAM)
            .label("PATH")
            .withTraits(Trait.COMMON, Trait.EXTERNAL)
            .declare(
                    "Program that nodes run: a path, or a version of the system (3.5).",
                    "The default depends on the system; doctor lists the installed versions.");

    public static final TestKey<Map<String, String>> SET = key(Section.CLUSTER, "set", ValueTypes.MAPPING)
            .label("KEY=VALUE")
            .byDefault(Map.of())
            .withTraits(Trait.COMMON)
            .declare(
                    "System setting, such as election-timeout=2s; repeatable.",
                    "Settings: {values}. See docs/reference/systems.md.");

    public static final TestKey<Boolean> KEEP_SETTINGS = key(Section.CLUSTER, "keep-settings", ValueTypes.SWITCH)
            .byDefault(false)
            .declare("Use only the given settings and the defaults, instead of also varying others.");

    public static final TestKey<List<String>> WITHOUT = key(Section.CLUSTER, "without", ValueTypes.NAMES)
            .label("LIST")
            .byDefault(List.of())
            .withTraits(Trait.HIDDEN, Trait.EXTERNAL)
            .declare("The user's settings that a trial leaves out: set:NAME of a recording, and variable:NAME or "
                    + "flag:NAME of a Compose file.");

    public static final TestKey<String> FROM = key(Section.CLUSTER, "from", ValueTypes.PATH)
            .label("FILE")
            .withTraits(Trait.EXTERNAL)
            .declare("Take the image and the settings from a server's configuration, such as a static pod or a "
                    + "systemd unit. See docs/how-to/test-etcd.md.");

    public static final TestKey<List<String>> STORAGE = key(Section.CLUSTER, "storage", ValueTypes.NAMES)
            .label("LIST")
            .byDefault(List.of())
            .declare("MEDIUM[:DIRECTORY] of all nodes, or of each (default: volume, or as in --from).");

    public static final TestKey<String> DATA = key(Section.CLUSTER, "data", ValueTypes.PATH)
            .label("SNAPSHOT")
            .withTraits(Trait.EXTERNAL)
            .declare("Start the cluster from a copy of this backup.");

    public static final TestKey<List<String>> ENDPOINTS = key(Section.CLUSTER, "endpoints", ValueTypes.NAMES)
            .label("LIST")
            .byDefault(List.of())
            .withTraits(Trait.EXTERNAL)
            .declare("Test a running cluster at these client addresses, without faults and by default at "
                    + "--rate 100. See docs/how-to/test-a-running-cluster.md.");

    public static final TestKey<List<String>> HOSTS = key(Section.CLUSTER, "hosts", ValueTypes.NAMES)
            .label("LIST")
            .byDefault(List.of())
            .withTraits(Trait.EXTERNAL)
            .declare("SSH hosts for --env ssh. See docs/how-to/use-containers-and-ssh.md.");

    public static final TestKey<String> COMPOSE = key(Section.CLUSTER, "compose", ValueTypes.PATH)
            .label("FILE")
            .withTraits(Trait.EXTERNAL)
            .declare("Test the cluster that this Compose file starts. See docs/how-to/test-your-containers.md.");

    public static final TestKey<List<String>> COMPOSE_NODES = key(Section.CLUSTER, "compose-nodes", ValueTypes.NAMES)
            .label("LIST")
            .byDefault(List.of())
            .withTraits(Trait.EXTERNAL)
            .declare("The services that are nodes, each as SERVICE or SERVICE:PORT (default: inferred).");

    public static final TestKey<String> CLIENT = key(Section.CLUSTER, "client", ValueTypes.TEXT)
            .label("PROGRAM")
            .withTraits(Trait.EXTERNAL)
            .declare("Test any store through your own client, in any language; replaces --system. "
                    + "See docs/how-to/test-any-store.md.");

    public static final TestKey<String> IMAGE = key(Section.CLUSTER, "image", ValueTypes.TEXT)
            .label("NAME")
            .withTraits(Trait.EXTERNAL)
            .declare("Container image for the nodes (default: the system's published image; if that cannot be "
                    + "pulled, one built from this machine's programs).");

    public static final TestKey<String> HELPER_IMAGE = key(Section.CLUSTER, "helper-image", ValueTypes.TEXT)
            .label("NAME")
            .withTraits(Trait.EXTERNAL)
            .declare("Base image of the containers that inject faults (default: built on first use).");

    public static final TestKey<Boolean> CONFINE = key(Section.CLUSTER, "confine", ValueTypes.SWITCH)
            .byDefault(false)
            .declare("Start no root-equivalent container. Nodes in containers then have no disk or power faults, "
                    + "and their syncs are not checked. See SECURITY.md.");
    public static final TestKey<List<String>> ARG = key(Section.CLUSTER, "arg", ValueTypes.TEXTS)
            .label("TEXT")
            .byDefault(List.of())
            .withTraits(Trait.EXTERNAL)
            .declare("Argument for your Maelstrom node; repeatable.");

    public static final TestKey<Duration> READY_TIMEOUT = key(Section.CLUSTER, "ready-timeout", ValueTypes.DURATION)
            .label("TIME")
            .byDefault(Duration.ofSeconds(60))
            .declare("Timeout for the cluster to start or recover (default: 60s; more at a large --time-scale).");

    public static final TestKey<Integer> TIME_SCALE = key(Section.CLUSTER, "time-scale", ValueTypes.INTEGER)
            .label("N")
            .declare(
                    "Stretch the timings that you have not set, by 1 to 10 (default: measured).",
                    "The default is 1, unless the cluster needs over 5s and 2s per node to start, or a call takes over a fifth of its"
                            + " timeout.");

    public static final TestKey<String> WORKLOAD = key(Section.WORKLOAD, "workload", ValueTypes.TEXT)
            .label("NAME")
            .withTraits(Trait.COMMON)
            .declare(
                    "Client workload, such as register (default), store, append, set or lease.",
                    "All workloads: {values}. See docs/reference/workloads.md.");

    public static final TestKey<Duration> TIME_LIMIT = key(
                    Section.WORKLOAD, "time-limit", ValueTypes.DURATION_OR_SECONDS)
            .label("TIME")
            .byDefault(Duration.ofSeconds(30))
            .withTraits(Trait.COMMON)
            .declare(
                    "Duration of the workload, such as 60 (seconds) or 5m (default: 30s).",
                    "The default is multiplied by --time-scale.");

    public static final TestKey<Double> RATE = key(Section.WORKLOAD, "rate", ValueTypes.NUMBER)
            .label("N")
            .withTraits(Trait.COMMON)
            .declare(
                    "Total operations per second; 0 for no limit (default: 400).",
                    "The default is 100 for maelstrom and 0 for the store workload.");

    public static final TestKey<String> CONCURRENCY = key(Section.WORKLOAD, "concurrency", ValueTypes.COUNT_OR_PER_NODE)
            .label("N")
            .withTraits(Trait.COMMON)
            .declare(
                    "Concurrent clients, such as 10, or 2n for two per node (default: 4n).",
                    "The default is 2n for maelstrom and 32n for the store workload. Some systems use more.");

    public static final TestKey<Long> SEED = key(Section.WORKLOAD, "seed", ValueTypes.LONG)
            .label("N")
            .withTraits(Trait.COMMON)
            .declare("Random seed (default: a new one for each run).");

    public static final TestKey<Integer> OPS_PER_KEY = key(Section.WORKLOAD, "ops-per-key", ValueTypes.INTEGER)
            .label("N")
            .byDefault(0)
            .declare("Approximate number of operations on a key before clients move to the next key.");

    public static final TestKey<Duration> CALL_TIMEOUT = key(Section.WORKLOAD, "call-timeout", ValueTypes.DURATION)
            .label("TIME")
            .declare("Timeout of each client request (default: 1s; 4s for the store workload; 5s for maelstrom, "
                    + "except 1s for lin-kv; times --time-scale).");

    public static final TestKey<Duration> CHECK_BUDGET = key(Section.WORKLOAD, "check-budget", ValueTypes.DURATION)
            .label("TIME")
            .byDefault(Duration.ofSeconds(60))
            .withTraits(Trait.OPERATIONAL)
            .declare("Time limit for each checker (default: 60s).");

    public static final TestKey<String> PROTOCOL = key(Section.WORKLOAD, "protocol", ValueTypes.TEXT)
            .label("MODE")
            .byDefault("auto")
            .declare(
                    "Check Raft's rules on peer messages and fsyncs: off, advisory, auto (default; a violation fails the run), "
                            + "enforce (so does a gap in the check, such as syncs that no FUSE disk shows), or strict (so does a known bug of a release).");

    public static final TestKey<String> FAULTS = key(Section.FAULTS, "faults", ValueTypes.JOINED_NAMES)
            .label("LIST")
            .withTraits(Trait.COMMON)
            .declare(
                    "none, all, targeted, crash-point, or a list of fault[:variant][@target], such as kill@leader,clock:bump "
                            + "(default: partition,kill,pause and one clock skew).",
                    "The default is targeted for the store workload and none for maelstrom. all,-corrupt-file "
                            + "excludes a fault. All faults: {values}. See docs/reference/faults.md.");

    public static final TestKey<String> INTENSITY = key(Section.FAULTS, "intensity", ValueTypes.TEXT)
            .label("NAME")
            .byDefault("medium")
            .declare("Fault frequency and severity: low, medium (default) or high.", "Mean intervals: {values}.");

    public static final TestKey<FaultPlan> PLAN = key(Section.FAULTS, "plan", new FaultPlanType())
            .label("FILE")
            .withTraits(Trait.COMMON, Trait.EXTERNAL)
            .declare(
                    "Replay a fault plan: a run's faults.jsonl, your own file, or builtin:NAME.",
                    "docs/reference/faults.md describes the format, and replay --list builtin:NAME shows the built-in plan "
                            + "of a known bug.");

    public static final TestKey<List<String>> TARGETS = key(Section.FAULTS, "targets", ValueTypes.NAMES)
            .label("LIST")
            .byDefault(List.of())
            .declare("Restrict faults to these targets: {values} (default: set by --intensity).");

    public static final TestKey<Duration> FAULT_INTERVAL = key(Section.FAULTS, "fault-interval", ValueTypes.DURATION)
            .label("TIME")
            .declare("Mean time between faults (default: set by --intensity, times --time-scale).");

    public static final TestKey<Boolean> KEEP_QUORUM = key(Section.FAULTS, "keep-quorum", ValueTypes.SWITCH)
            .byDefault(false)
            .declare("Never disrupt a majority of the nodes at the same time.");

    public static final TestKey<Boolean> OPTIONAL_FAULTS = key(Section.FAULTS, "optional-faults", ValueTypes.SWITCH)
            .byDefault(false)
            .declare("If a fault in --faults is never injected, report why and check the run anyway. By default "
                    + "the verdict is then unknown.");

    public static final TestKey<String> SCENARIOS = key(Section.FAULTS, "scenarios", ValueTypes.PATH_OR_BUILTIN)
            .label("FILE")
            .withTraits(Trait.EXTERNAL)
            .declare(
                    "Run your own scenarios as targeted faults, or only some built-in ones: builtin:NAME,NAME.",
                    "See docs/how-to/write-a-scenario.md.");

    public static final TestKey<Boolean> KEEP_TIMEOUTS = key(Section.FAULTS, "keep-timeouts", ValueTypes.SWITCH)
            .byDefault(false)
            .declare("Do not shorten the system's timeouts in a targeted run or a sweep.");

    public static final TestKey<String> CRASH_POINTS = key(Section.FAULTS, "crash-points", ValueTypes.PATH)
            .label("FILE")
            .withTraits(Trait.EXTERNAL, Trait.OPERATIONAL)
            .declare(
                    "Continue a sweep of --faults crash-point.",
                    "The run starts with the points that have the fewest attempts in this file, and appends its own.");

    public static final TestKey<Duration> MAX_P99 = key(Section.LIMITS, "max-p99", ValueTypes.DURATION)
            .label("TIME")
            .declare("Fail if the p99 latency of successful operations exceeds this, such as 500ms.");

    public static final TestKey<Duration> MAX_OUTAGE = key(Section.LIMITS, "max-outage", ValueTypes.DURATION)
            .label("TIME")
            .declare("Fail if reads or writes are unavailable for longer while a majority of the nodes is up.");

    public static final TestKey<String> MAX_ERRORS = key(Section.LIMITS, "max-errors", ValueTypes.PERCENTAGE)
            .label("PERCENT")
            .declare("Fail if a larger share of the operations outside faults is not served, such as 1%.");

    public static final TestKey<Boolean> FAIL_FAST = key(Section.LONG_RUNS, "fail-fast", ValueTypes.SWITCH)
            .withTraits(Trait.OPERATIONAL)
            .declare("Stop at the first violation and keep the nodes' data (default: only with --repeat).");

    public static final TestKey<Long> PRELOAD = key(Section.LONG_RUNS, "preload", ValueTypes.SIZE)
            .label("SIZE")
            .byDefault(0L)
            .declare("Write this much data, such as 1GB, before the workload starts. Checkers do not see it.");

    public static final TestKey<Long> DISK_BUDGET = key(Section.LONG_RUNS, "disk-budget", ValueTypes.SIZE)
            .label("SIZE")
            .byDefault(10_000_000_000L)
            .withTraits(Trait.OPERATIONAL)
            .declare("Disk space for the history; beyond it, the oldest checked segments are deleted "
                    + "(default: 10GB).");

    public static final TestKey<Boolean> TRACK_HEAP = key(Section.LONG_RUNS, "track-heap", ValueTypes.SWITCH)
            .byDefault(false)
            .withTraits(Trait.OPERATIONAL)
            .declare("Chart the live heap of the harness. Forces a garbage collection once per minute.");

    public static final TestKey<String> RUNS = key(Section.OUTPUT, "runs", ValueTypes.PATH)
            .label("DIR")
            .byDefault("runs")
            .withTraits(Trait.COMMON, Trait.EXTERNAL, Trait.OPERATIONAL)
            .declare("Directory for runs (default: ./runs).");

    public static final TestKey<Boolean> KEEP_DATA = key(Section.OUTPUT, "keep-data", ValueTypes.SWITCH)
            .withTraits(Trait.OPERATIONAL)
            .declare("Keep the nodes' data in the run directory (default: only if --fail-fast stops the run).");

    public static final TestKey<String> TARGET_NAME = key(Section.OUTPUT, "target-name", ValueTypes.TEXT)
            .label("NAME")
            .declare(
                    "Name from which the ids of failures are derived (default: the system, its version, its settings and the environment).");

    public static final TestKey<String> AGAINST = key(Section.COMPARISON, "against", ValueTypes.PROGRAM_OR_IMAGE)
            .label("BUILD")
            .withTraits(Trait.EXTERNAL, Trait.OPERATIONAL)
            .declare(
                    "Reference build, named as for --binary. It runs without --set, and the failures that it has too do not fail the run.");

    public static final TestKey<Map<String, String>> SET_BOTH = key(Section.COMPARISON, "set-both", ValueTypes.MAPPING)
            .label("KEY=VALUE")
            .byDefault(Map.of())
            .declare("A setting of both the tested build and the reference, for every episode of explore; repeatable.");
    public static final TestKey<Boolean> EXPECT_SAME = key(Section.COMPARISON, "expect-same", ValueTypes.SWITCH)
            .declare(
                    "Fail explore if the tested build behaves differently from the reference, as a refactoring must not.");
    public static final TestKey<String> DIFF = key(Section.COMPARISON, "diff", ValueTypes.PATH)
            .label("FILE")
            .withTraits(Trait.EXTERNAL, Trait.OPERATIONAL)
            .declare(
                    "The git diff from the reference to a Go program built with -cover, so that explore finds its changed lines.");

    public static final TestKey<List<String>> STEPS = key(Section.REPRODUCER, "steps", ValueTypes.TEXTS)
            .declare("The lines of a schedule, which replay plays in lock-step.");
    public static final TestKey<String> CASE =
            key(Section.REPRODUCER, "case", ValueTypes.TEXT).declare("The case of the Raft lab that replay runs.");
    public static final TestKey<Expectation> EXPECT = key(Section.REPRODUCER, "expect", new ExpectationType())
            .declare("The failure that this test reproduces, which replay and bisect look for.");

    public static final TestKey<List<String>> NEEDS = key(Section.REPRODUCER, "needs", ValueTypes.NAMES)
            .byDefault(List.of())
            .declare("Options that the user must give, such as binary.");

    /** The keys with which every command takes the user's own cluster. */
    public static final List<TestKey<String>> OWN_CLUSTER = List.of(COMPOSE, FROM, DATA, IMAGE);

    /** A group of keys, and a section of the help. */
    public enum Section {
        CLUSTER,
        WORKLOAD,
        FAULTS,
        LIMITS,
        LONG_RUNS,
        OUTPUT,
        /** Keys of the commands that compare two builds, which a single real-time run does not. */
        COMPARISON,
        /** Keys that only files have. */
        REPRODUCER
    }

    /** A property by which commands select keys. */
    public enum Trait {
        /** The short help shows it. */
        COMMON,
        /** Schism passes it to its own runs, and no help shows it. */
        HIDDEN,
        /** It can name a program, a file, an image or a host, or alter the user's, so a replay takes it only from the user. */
        EXTERNAL,
        /** It controls the harness's own resources and files, so a replay does not repeat it. */
        OPERATIONAL
    }

    /** How an option is written on the command line. */
    public enum Syntax {
        /** {@code --name}, or {@code --name=false}. */
        SWITCH,
        /** {@code --name VALUE}, once. */
        SINGLE,
        /** {@code --name VALUE}, any number of times. */
        REPEATABLE
    }

    private final Declaration<T> declaration;
    private final List<String> help;

    private TestKey(Declaration<T> declaration, List<String> help) {
        this.declaration = declaration;
        this.help = help;
    }

    /** Returns all keys, in the order of the help. */
    public static List<TestKey<?>> all() {
        return List.copyOf(BY_NAME.values());
    }

    /** Returns the key with this name, which has no leading dashes. */
    public static Optional<TestKey<?>> named(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /** Returns the name in a test file, such as {@code time-limit}. */
    public String name() {
        return declaration.name;
    }

    /** Returns the name on the command line, such as {@code --time-limit}. */
    public String option() {
        return "--" + name();
    }

    /** Returns whether the command line has this key. */
    public boolean isOption() {
        return section() != Section.REPRODUCER;
    }

    public Section section() {
        return declaration.section;
    }

    public boolean is(Trait trait) {
        return declaration.traits.contains(trait);
    }

    public Syntax syntax() {
        return type().syntax();
    }

    /** Returns what stands for the value in the help, such as {@code TIME}. */
    public String label() {
        return declaration.label;
    }

    /** Returns the paragraphs of the help. {@code {values}} stands for the values that the installed plug-ins offer. */
    public List<String> help() {
        return help;
    }

    /** Returns the default; empty if there is none, or if it depends on the system, the workload or other keys. */
    public Optional<T> defaultValue() {
        return declaration.defaultValue;
    }

    /** Returns the JSON Schema of the values, as JSON values. */
    public Map<String, Object> schema() {
        return type().schema();
    }

    ValueType<T> type() {
        return declaration.type;
    }

    @Override
    public String toString() {
        return name();
    }

    private static <T> Declaration<T> key(Section section, String name, ValueType<T> type) {
        return new Declaration<>(section, name, type, "VALUE", Optional.empty(), Set.of());
    }

    private record Declaration<T>(
            Section section,
            String name,
            ValueType<T> type,
            String label,
            Optional<T> defaultValue,
            Set<Trait> traits) {

        Declaration<T> label(String text) {
            return new Declaration<>(section, name, type, text, defaultValue, traits);
        }

        Declaration<T> byDefault(T value) {
            return new Declaration<>(section, name, type, label, Optional.of(value), traits);
        }

        Declaration<T> withTraits(Trait... all) {
            return new Declaration<>(section, name, type, label, defaultValue, Set.of(all));
        }

        TestKey<T> declare(String... help) {
            TestKey<T> key = new TestKey<>(this, List.of(help));
            BY_NAME.put(name, key);
            return key;
        }
    }
}
