package io.schism.etcddriver.internal;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.RaftDecoder;
import io.schism.api.system.SettingSpace;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import io.schism.etcd.spi.client.EtcdStore;
import io.schism.etcd.spi.server.EtcdBuild;
import io.schism.etcd.spi.server.EtcdBuilds;
import io.schism.etcd.spi.settings.EtcdFlags;
import io.schism.etcd.spi.settings.EtcdIssue;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.SteppedStore;
import io.schism.lockstep.spi.api.ApiSchema;
import io.schism.lockstep.spi.api.ApiServers;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.Parameter;
import io.schism.wire.spi.etcd.EtcdDecoder;
import io.schism.workloads.client.RevisionedStore.StreamingStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An etcd build and its settings, for lock-step. Thread-safe. */
final class SteppedEtcd implements ApiServers {
    /** The settings that change only how a member runs. The others select clients, encryption or faults. */
    private static final Set<String> SUPPORTED = Stream.of(
                    EtcdSettings.READ,
                    EtcdSettings.HEARTBEAT,
                    EtcdSettings.ELECTION_TIMEOUT,
                    EtcdSettings.SNAPSHOT_THRESHOLD,
                    EtcdSettings.CATCH_UP_ENTRIES,
                    EtcdSettings.WAL_SEGMENT_BYTES,
                    EtcdSettings.AUTH,
                    EtcdSettings.TOKENS,
                    EtcdSettings.VERIFY,
                    EtcdSettings.CORRUPT_CHECK,
                    EtcdSettings.PRE_VOTE,
                    EtcdSettings.UNSAFE_NO_FSYNC,
                    EtcdSettings.KNOWN_BUGS,
                    EtcdSettings.FEATURE_GATES,
                    EtcdSettings.NATIVE,
                    EtcdSettings.FLAG)
            .map(Parameter::name)
            .collect(Collectors.toUnmodifiableSet());

    /** With one processor and no garbage collection, goroutines run in nearly the same order every time. */
    private static final Map<String, String> GO_RUNTIME = Map.of("GOMAXPROCS", "1", "GOGC", "off");

    private static final Map<String, String> FREQUENT_SNAPSHOTS =
            Map.of(EtcdSettings.SNAPSHOT_THRESHOLD.name(), "3", EtcdSettings.CATCH_UP_ENTRIES.name(), "1");

    /** The flags for the files that a member keeps, and for its logs. A flag of any other kind may restrict clients. */
    private static final Pattern HOUSEKEEPING =
            Pattern.compile(".*(-wals|-snapshots|-batch-limit|-bbolt-.*|log-level)");

    /** With more, only one bit of each of the 16 letters of a token is free, and equal tokens make etcd panic. */
    private static final int MAX_TICKS_WITH_TOKENS = 16;

    private static final Authentication AUTHENTICATION =
            new Authentication("root", "u1", """
            Auth/UserAdd {"name":"root","password":"one"}
            Auth/RoleAdd {"name":"root"}
            Auth/UserGrantRole {"user":"root","role":"root"}
            Auth/RoleAdd {"name":"r1"}
            Auth/RoleGrantPermission {"name":"r1","perm":{"permType":"READWRITE","key":"a","range_end":"f"}}
            Auth/UserAdd {"name":"u1","password":"one"}
            Auth/UserGrantRole {"user":"u1","role":"r1"}
            Auth/AuthEnable {}
            """.lines().toList());

    private final EtcdBuilds builds;
    private final EtcdBuild build;
    private final Settings settings;

    /** The binary whose API the client knows. */
    private final String apiSource;

    SteppedEtcd(EtcdBuilds builds, SystemOptions options) {
        settings = EtcdSettings.of(options.settings());
        for (Parameter<?> parameter : EtcdSettings.ALL) {
            if (!SUPPORTED.contains(parameter.name())
                    && !settings.text(parameter).equals(parameter.defaultValue())) {
                throw new UsageException("the setting " + parameter.name() + " is not supported in lock-step, which"
                        + " needs plain connections and its own client; remove it, or use schism test");
            }
        }
        this.builds = builds;
        build = builds.build(options);
        apiSource = build.program();
    }

    private SteppedEtcd(EtcdBuilds builds, EtcdBuild build, Settings settings, String apiSource) {
        this.builds = builds;
        this.build = build;
        this.settings = settings;
        this.apiSource = apiSource;
    }

    /** Returns the shortest election timeout that etcd allows, with and without pre-vote and frequent snapshots. */
    static SettingSpace variants() {
        return EtcdFlags.withStorageVariants(SettingSpace.EMPTY)
                .always(EtcdSettings.ELECTION_TIMEOUT.name(), "500ms")
                .always(EtcdSettings.PRE_VOTE.name(), "on", "off")
                .always(List.of(Map.of(), FREQUENT_SNAPSHOTS))
                .sometimes(EtcdSettings.WAL_SEGMENT_BYTES.name(), "2048")
                .sometimes(EtcdSettings.VERIFY.name(), "on")
                .sometimes(EtcdSettings.CORRUPT_CHECK.name(), "3s");
    }

    @Override
    public Map<String, String> description() {
        return build.description();
    }

    @Override
    public Duration tick() {
        return settings.get(EtcdSettings.HEARTBEAT);
    }

    @Override
    public boolean skipsMissedTicks() {
        return true;
    }

    @Override
    public Duration electionTimeout() {
        return settings.get(EtcdSettings.ELECTION_TIMEOUT);
    }

    @Override
    public RaftDecoder raftDecoder() {
        return new EtcdDecoder();
    }

    @Override
    public Optional<SteppedStore.Support> storeSupport() {
        Set<Class<?>> capabilities = new HashSet<>(EtcdStore.CAPABILITIES);
        if (build.version().atLeast(3, 7)) {
            capabilities.add(StreamingStore.class);
        }
        return Optional.of(new SteppedStore.Support(capabilities, build.storeFeatures(), Optional.empty()));
    }

    @Override
    public LockStep.Driver drive(List<Node> voters, LockStep.Host host) throws IOException {
        // The members run in another working directory.
        String program = build.program();
        List<String> command = new ArrayList<>();
        command.add(program.contains("/") ? Path.of(program).toAbsolutePath().toString() : program);
        // The check rejects changes during the first 5 s of a connection, which outlast most episodes. A later flag
        // wins.
        command.add("--strict-reconfig-check=false");
        command.add("--bcrypt-cost=4");
        boolean auth = settings.get(EtcdSettings.AUTH);
        if (auth) {
            // The checks of progress need a token that every member accepts at once, even after a restart.
            Path key = Files.writeString(
                    host.directory().resolve("jwt.key"), UUID.randomUUID().toString());
            command.add("--auth-token=jwt,sign-method=HS256,ttl=8760h,priv-key=" + key);
        }
        command.addAll(EtcdFlags.ofSettings(build.version(), settings));
        boolean serializable = settings.get(EtcdSettings.READ) == EtcdSettings.Read.SERIALIZABLE;
        return new EtcdDriver(
                new EtcdDriver.Program(new LaunchSpec(command, environment()), variables(), auth, this::schema),
                build.version().text(),
                serializable,
                EtcdIssue.checkedIssues(build.version(), settings.get(EtcdSettings.KNOWN_BUGS)),
                voters,
                host);
    }

    private GrpcSchema schema() {
        return GrpcSchema.ofProgram(apiSource);
    }

    @Override
    public ApiSchema api() {
        return schema().description();
    }

    @Override
    public void checkCall(String method, String request) {
        // Simple tokens are made of the same random bytes as election timeouts, of which too few bits would be free.
        if (method.equals("Auth/AuthEnable") && electionTimeout().dividedBy(tick()) > MAX_TICKS_WITH_TOKENS) {
            throw new UsageException("authentication needs an election timeout of at most " + MAX_TICKS_WITH_TOKENS
                    + " heartbeat intervals; shorten it");
        }
        if (method.equals("Maintenance/Downgrade") && !build.version().atLeast(3, 6)) {
            throw new UsageException("before 3.6, a member rightly refuses to restart during a downgrade; remove it");
        }
        if (!HttpProbe.METHODS.containsKey(method)) {
            var _ = new MessageText(node -> 0).parse(schema().method(method).getInputType(), request);
        } else if (!request.equals("{}")) {
            throw new UsageException(method + " has no fields; write {}");
        }
    }

    @Override
    public ApiServers withApiOf(ApiServers reference) {
        return reference instanceof SteppedEtcd other
                ? new SteppedEtcd(builds, build, settings, other.apiSource)
                : this;
    }

    private Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>(GO_RUNTIME);
        environment.putAll(build.version().requiredVariables());
        if (settings.get(EtcdSettings.VERIFY)) {
            environment.put("ETCD_VERIFY", "all");
        }
        return environment;
    }

    private Map<Long, Long> variables() {
        long released = Long.parseLong(EtcdSettings.WAL_SEGMENT_BYTES.defaultValue());
        long chosen = settings.get(EtcdSettings.WAL_SEGMENT_BYTES);
        return chosen == released ? Map.of() : Map.of(released, chosen);
    }

    @Override
    public Map<String, String> scenarioSettings() {
        Map<String, String> all = new HashMap<>(FREQUENT_SNAPSHOTS);
        // A scenario rotates and purges files, compacts in batches, and runs etcd's own checks.
        all.putAll(Map.of(
                EtcdSettings.WAL_SEGMENT_BYTES.name(),
                "2048",
                EtcdSettings.VERIFY.name(),
                "on",
                EtcdSettings.CORRUPT_CHECK.name(),
                "3s",
                "etcd.max-wals",
                "2",
                "etcd.max-snapshots",
                "2",
                "etcd.compaction-batch-limit",
                "10",
                "etcd.strict-reconfig-check",
                "true"));
        return all;
    }

    @Override
    public Map<String, List<String>> documentedSettings() {
        String passed = String.join(" ", EtcdFlags.ofSettings(build.version(), settings));
        Map<String, List<String>> documented = new HashMap<>();
        builds.flagValues(build).forEach((flag, values) -> {
            // 3.6 documents both spellings of a flag that was experimental.
            if (!passed.matches(".*[-=,]" + flag.replaceFirst("^experimental-", "") + "\\b.*")) {
                documented.put("etcd." + flag, values);
            }
        });
        if (!settings.get(EtcdSettings.AUTH)) {
            // JWTs need a key file, which no value from the help can name.
            documented.put(EtcdSettings.AUTH.name(), List.of("on"));
        }
        return documented;
    }

    @Override
    public Fit fitOf(String setting) {
        return setting.startsWith("etcd.force-")
                ? Fit.LONE_PROGRAM
                : HOUSEKEEPING.matcher(setting).matches() ? Fit.ANY_EPISODE : Fit.PROGRAM;
    }

    @Override
    public Optional<Authentication> authentication() {
        return settings.get(EtcdSettings.AUTH) ? Optional.empty() : Optional.of(AUTHENTICATION);
    }

    @Override
    public Map<String, String> backpressureSettings() {
        return Map.of("etcd.backend-batch-limit", "4");
    }

    /** The default would be slow, because each repair copies the whole preallocated segment. */
    @Override
    public Optional<Map<String, String>> logRepairSettings() {
        return Optional.of(Map.of(EtcdSettings.WAL_SEGMENT_BYTES.name(), "1500000"));
    }

    @Override
    public Set<LockStep.Guarantee> guarantees() {
        Set<LockStep.Guarantee> guarantees = EnumSet.of(
                LockStep.Guarantee.AWAITS_TRANSFERS,
                LockStep.Guarantee.CHECKS_QUORUM,
                LockStep.Guarantee.FAILS_OVER,
                LockStep.Guarantee.COMPLETES_ADMINISTRATION,
                LockStep.Guarantee.FOLLOWERS_CAMPAIGN,
                LockStep.Guarantee.FOLLOWERS_SERVE_READS,
                LockStep.Guarantee.FOLLOWERS_SERVE_WRITES);
        if (build.version().atLeast(3, 7)) {
            guarantees.add(LockStep.Guarantee.SURVIVES_READ_ERRORS);
        }
        // A native flag can override the setting.
        if (EtcdFlags.ofSettings(build.version(), settings).stream()
                .filter(flag -> flag.contains("-pre-vote"))
                .allMatch("--pre-vote=true"::equals)) {
            guarantees.add(LockStep.Guarantee.PRE_VOTES);
        }
        return guarantees;
    }

    @Override
    public List<String> outOfReach() {
        return List.of("TLS", "the proxies and the Go client", "discovery and tracing", "mixed versions");
    }

    @Override
    public List<String> maintenance() {
        // A change of roles makes the JWT outdated at a moment that the client cannot know.
        return schema().maintenance().entrySet().stream()
                .filter(call ->
                        !(settings.get(EtcdSettings.AUTH) && call.getValue().managesName()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
