package io.schism.etcd.internal;

import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.Endpoint;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.bugs.Violation;
import io.schism.api.spi.image.ImagePrograms;
import io.schism.api.spi.system.Attachable;
import io.schism.api.spi.system.ClusterIdentity;
import io.schism.api.spi.system.ComposeSettings;
import io.schism.api.spi.system.Credentialed;
import io.schism.api.spi.system.Documented;
import io.schism.api.spi.system.TrialSettings;
import io.schism.api.spi.system.UpgradePaths;
import io.schism.api.spi.system.Upgrades;
import io.schism.api.spi.system.VariedSettings;
import io.schism.api.system.Binaries;
import io.schism.api.system.BuildFiles;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.Packaging;
import io.schism.api.system.SettingSpace;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.TestDefaults;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Tunable;
import io.schism.base.spi.process.SearchPath;
import io.schism.checkers.Evidence;
import io.schism.checkers.UsageException;
import io.schism.etcd.internal.admin.EtcdUpgradePath;
import io.schism.etcd.internal.backup.EtcdBackup;
import io.schism.etcd.internal.bugs.EtcdMatchers;
import io.schism.etcd.internal.bugs.LeaseExpiryCause;
import io.schism.etcd.internal.bugs.SerializableReads;
import io.schism.etcd.internal.external.ExternalEtcd;
import io.schism.etcd.internal.release.EtcdRelease;
import io.schism.etcd.internal.release.EtcdReleases;
import io.schism.etcd.internal.release.FlagProbe;
import io.schism.etcd.internal.security.UserAccess;
import io.schism.etcd.spi.server.EtcdBuild;
import io.schism.etcd.spi.server.EtcdBuilds;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdFlags;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.nemesis.plan.Parameter;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.logtext.LogLine;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.NodeEvent;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import io.schism.workloads.Workload;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Provides {@code --system etcd}. Supports etcd 3.4 and later, as a local binary or a container image. */
public final class EtcdProvider
        implements DatabaseProvider,
                Attachable,
                ClusterIdentity,
                Credentialed,
                ComposeSettings,
                TrialSettings,
                Tunable,
                Documented,
                TestDefaults,
                Binaries,
                KnownBugs,
                VariedSettings,
                UpgradePaths,
                EtcdBuilds,
                LogFormat {
    /** The port that IANA has assigned to etcd's clients. */
    public static final int CLIENT_PORT = 2379;

    /** The environment variables, of which {@code ETCDCTL_*} hold the credentials for the user's own members. */
    private final Map<String, String> variables;

    /** The prefix with which {@link #identify} checks the user's permissions. */
    private final Optional<String> prefix;

    /** Creates a provider with the credentials of this process. */
    public EtcdProvider() {
        this(System.getenv(), Optional.empty());
    }

    private EtcdProvider(Map<String, String> variables, Optional<String> prefix) {
        this.variables = variables;
        this.prefix = prefix;
    }

    @Override
    public LogLine parseLine(String line) {
        return EtcdLogs.parse(line);
    }

    @Override
    public Optional<NodeEvent.Kind> event(String line) {
        return EtcdLogs.event(line);
    }

    @Override
    public Optional<String> localMemberId(String line) {
        return EtcdLogs.localMemberId(line);
    }

    @Override
    public String formatLeaseId(long id) {
        return HexFormat.of().toHexDigits(id);
    }

    @Override
    public TimeoutModel timeoutModel() {
        return new EtcdTimeouts();
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public String summary() {
        return "[etcd](https://etcd.io) 3.4 to 3.7, unmodified, as a local binary or a container image.";
    }

    @Override
    public List<Parameter<?>> parameters() {
        return EtcdSettings.ALL;
    }

    /**
     * Returns settings under which a member that is partitioned for a few seconds needs a snapshot, while a shorter
     * outage is still repaired from the log. The rate of writes grows with the number of processors, and so do both.
     */
    @Override
    public Map<String, String> frequentSnapshotSettings() {
        int processors = Math.max(2, Runtime.getRuntime().availableProcessors());
        return Map.of(
                EtcdSettings.SNAPSHOT_THRESHOLD.name(), String.valueOf(Math.min(500, 50 * processors)),
                EtcdSettings.CATCH_UP_ENTRIES.name(), String.valueOf(Math.min(500, 100 * processors)));
    }

    @Override
    public Map<String, String> asReleasedSettings() {
        return Map.of(
                EtcdSettings.SNAPSHOT_THRESHOLD.name(), "0", EtcdFlags.PROGRESS_INTERVAL, EtcdSettings.AS_RELEASED);
    }

    @Override
    public Map<String, String> shortTimeoutSettings(Duration electionTimeout) {
        return Map.of(
                EtcdSettings.HEARTBEAT.name(), electionTimeout.toMillis() / 10 + "ms",
                EtcdSettings.ELECTION_TIMEOUT.name(), electionTimeout.toMillis() + "ms");
    }

    /**
     * Enables etcd's corruption checks in every run, and authentication in three runs of four, so that most runs also
     * test the permission checks, with either kind of token. Varies the flags that etcd documents as tuning.
     */
    @Override
    public SettingSpace realTimeSettings(Map<String, String> explicit) {
        SettingSpace space = EtcdFlags.withStorageVariants(SettingSpace.EMPTY)
                .always(EtcdSettings.CORRUPT_CHECK.name(), "10s")
                .sometimes("etcd.backend-batch-interval", "10ms", "500ms")
                .sometimes("etcd.bootstrap-defrag-threshold-megabytes", "1")
                .sometimes("etcd.compaction-batch-limit", "100")
                .sometimes("etcd.initial-election-tick-advance", "false")
                .sometimes("etcd.max-wals", "1")
                .sometimes("etcd.FastLeaseKeepAlive", "false")
                .sometimes("etcd.LeaseCheckpoint", "true");
        return EtcdSettings.allowsAuth(explicit)
                ? space.always(EtcdSettings.AUTH.name(), "on", "on", "on", "off")
                        .always(EtcdSettings.TOKENS.name(), "simple", "simple", "jwt")
                : space;
    }

    /** Enables etcd's assertions, with settings under which they are reliable. */
    @Override
    public Map<String, String> selfCheckSettings() {
        return Map.of(EtcdSettings.VERIFY.name(), "on", EtcdSettings.CATCH_UP_ENTRIES.name(), "1000000");
    }

    @Override
    public String notes() {
        return """
                ### Which version is tested

                - `--binary` takes a path, a name on the PATH, or a version. The default is `etcd` on the PATH, or else the
                  newest version that was fetched.
                - Versions are looked up in `$SCHISM_ETCD_DIR` (default: `~/.cache/schism/etcd`), as `VERSION/etcd` with `etcdctl`
                  and `etcdutl` in the same directory. `--binary 3.7` selects the newest 3.7 release there, and
                  `--binary 3.5.28+` the newest 3.5 release from 3.5.28 on.
                - `schism fetch etcd 3.7` installs the latest 3.7 release there. A pre-release needs its full version, such as `3.8.0-alpha.0`.
                  The archive from GitHub must match the release's `SHA256SUMS`, and the server must report that version.
                  If the download fails and Go is installed, 3.5 or later is built from Go modules instead.
                - `schism fetch jetcd` uses the mirrors, credentials and proxies of your Maven `settings.xml`.
                - `schism fetch etcd` honors `https_proxy` (without authentication) and `no_proxy`. With `--mirror URL`, it reads
                  `URL/vVERSION/SHA256SUMS` and the archive beside it, and finds the latest release in the listing at `URL/`.
                - `./schism doctor --images build` prepares the [image for `--env docker`](../how-to/use-containers-and-ssh.md#run-containers) in advance.
                  `--image NAME` uses any image that contains etcd, and needs no local binary. Without a binary or an
                  image, Schism pulls the official `%s`.

                ### Differences between versions

                | | 3.4 | 3.5 | 3.6 | 3.7 |
                | --- | --- | --- | --- | --- |
                | default of `--set pre-vote` | off: a rejoining node causes a second outage of 1–3 s | on | on | on |
                | tool used by the `restore` fault | `etcdctl` | `etcdutl`, or `etcdctl` as a fallback | `etcdutl` | `etcdutl` |
                | downgrade by the `upgrade` fault | no | no | to 3.5 | to 3.6 |
                | snapshot file targeted by the `corrupt-file` fault | `*.snap` (membership) | `*.snap` | `*.snap` | `db` (data without checksums: a corrupted member may return wrong results) |
                | tested with | 3.4.23 | 3.5.16, 3.5.36 | 3.6.17 | 3.7.4 |
                """.formatted(EtcdRelease.OFFICIAL_IMAGE);
    }

    @Override
    public Database create(SystemOptions options) {
        var settings = EtcdSettings.of(options.settings());
        if (options.settings().containsKey(EtcdSettings.PREFIX.name())) {
            throw new UsageException(
                    "the setting prefix applies only to your own cluster; add --endpoints or --compose, or omit it");
        }
        if (!settings.text(EtcdSettings.WAL_SEGMENT_BYTES).equals(EtcdSettings.WAL_SEGMENT_BYTES.defaultValue())) {
            throw new UsageException("the setting wal-segment-bytes needs lock-step; remove it, or use schism explore");
        }
        EtcdRelease release = EtcdRelease.of(options);
        if (settings.get(EtcdSettings.PROXY) == EtcdSettings.Proxy.GRPC
                && release.image().isPresent()) {
            throw new UsageException("the setting proxy=grpc runs etcd on this machine, so it cannot use the image "
                    + release.image().get() + "; select a local binary with --binary");
        }
        return new EtcdSystem(
                release, settings, options.versionsChange(), Optional.empty(), EtcdBackup.of(options, settings));
    }

    @Override
    public EtcdBuild build(SystemOptions options) {
        EtcdRelease release = EtcdRelease.of(options);
        EtcdSystem system = new EtcdSystem(release, EtcdSettings.of(options.settings()), false);
        return new EtcdBuild(release.program(), release.version(), system.description(), system.storeFeatures());
    }

    @Override
    public Map<String, List<String>> flagValues(EtcdBuild build) {
        return new FlagProbe(new EtcdRelease(build.program(), build.version(), Optional.empty()), Optional.empty())
                .values();
    }

    @Override
    public OptionalInt defaultClientPort() {
        return OptionalInt.of(CLIENT_PORT);
    }

    @Override
    public List<ServerOption> serverOptions(Map<String, String> explicit) {
        return ComposeTimeouts.serverOptions(explicit);
    }

    @Override
    public EtcdProvider forTrial(Map<String, String> settings) {
        EtcdSettings.requireOnly(ComposeTimeouts.allowedSettings(settings), settings);
        var _ = EtcdSettings.of(settings);
        return new EtcdProvider(variables, Optional.ofNullable(settings.get(EtcdSettings.PREFIX.name())));
    }

    @Override
    public Database createForCompose(SystemOptions options) {
        UserAccess access = forTrial(Upgrades.withoutTarget(options.settings())).access();
        return EtcdSystem.configuredByUser(
                EtcdRelease.of(options), EtcdSettings.of(options.settings()), options.versionsChange(), access);
    }

    @Override
    public EtcdProvider withCredentials(Map<String, String> credentials) {
        if (!credentials.keySet().stream().allMatch(name -> name.startsWith("ETCDCTL_"))) {
            throw new UsageException("etcd's credentials are named like etcdctl's variables; use ETCDCTL_CACERT,"
                    + " ETCDCTL_CERT, ETCDCTL_KEY, ETCDCTL_USER and ETCDCTL_PASSWORD");
        }
        return new EtcdProvider(Map.copyOf(credentials), prefix);
    }

    private UserAccess access() {
        return new UserAccess(variables, prefix);
    }

    @Override
    public Optional<Member> identify(InetSocketAddress address, Duration timeout) {
        return UserMember.identify(access(), address, timeout);
    }

    @Override
    public Map<String, String> askedWith() {
        Map<String, String> used = new TreeMap<>(variables);
        used.keySet().removeIf(name -> !name.startsWith("ETCDCTL_"));
        prefix.ifPresent(value -> used.put(EtcdSettings.PREFIX.name(), value));
        return used;
    }

    @Override
    public Database attach(SystemOptions options, List<Endpoint> endpoints, double rate) {
        return ExternalEtcd.attach(options, endpoints, rate, variables);
    }

    /**
     * Uses more clients for the {@code store} workload: etcd batches concurrent requests, so throughput rises at the
     * same CPU cost. Some of them wait for a lock at any time, and add no load.
     */
    @Override
    public int defaultProcessesPerNode(Workload workload) {
        return workload.name().equals("store")
                ? 6 * workload.defaultProcessesPerNode()
                : workload.defaultProcessesPerNode();
    }

    /**
     * Selects {@code append} for jetcd, because a list shows a write that was applied twice, and {@code store} for the
     * proxy, which merges watches and caches reads.
     */
    @Override
    public Optional<String> defaultWorkload(Map<String, String> settings) {
        if (settings.getOrDefault(EtcdSettings.CLIENT.name(), "").startsWith(EtcdSettings.Client.JETCD.toString())) {
            return Optional.of("append");
        }
        return "grpc".equals(settings.get(EtcdSettings.PROXY.name())) ? Optional.of("store") : Optional.empty();
    }

    @Override
    public Set<Class<?>> defaultCapabilities() {
        EtcdRelease any = new EtcdRelease(EtcdRelease.PROGRAM, new EtcdVersion(3, 5, "3.5"), Optional.empty());
        return new EtcdSystem(any, EtcdSettings.of(Map.of()), false).capabilities();
    }

    @Override
    public List<DoctorCheck> doctorChecks() {
        return List.of(EtcdReleases.ofThisMachine().upgradeCheck(EtcdReleases.installed(EtcdRelease.PROGRAM)));
    }

    @Override
    public Optional<String> releaseOf(Optional<String> program) {
        EtcdRelease build = EtcdRelease.of(SystemOptions.local(Map.of(), program));
        return Optional.of(
                build.isUnmodified()
                        ? program.orElse(EtcdRelease.PROGRAM)
                        : build.version().upstream());
    }

    @Override
    public Optional<String> versionInImage(SystemOptions options) {
        return Optional.of(EtcdRelease.of(options).version().text());
    }

    @Override
    public Optional<String> upgradeUnsupportedReason(String from, String to) {
        return EtcdUpgradePath.upgradeUnsupportedReason(version(from), version(to));
    }

    @Override
    public Optional<String> rollbackUnsupportedReason(String from, String to) {
        return EtcdUpgradePath.rollbackUnsupportedReason(version(from), version(to));
    }

    @Override
    public Optional<String> rollbackDeniedReason(String from, String to, SystemOptions options) {
        return EtcdUpgradePath.rollbackDeniedReason(version(from), version(to), options.settings());
    }

    private static EtcdVersion version(String reported) {
        return EtcdVersion.tryParse(reported).orElseThrow();
    }

    @Override
    public Flags flags(SystemOptions older, SystemOptions newer, List<String> deployed) {
        return EtcdUpgradePath.flags(older, newer, deployed);
    }

    @Override
    public List<String> notRehearsed() {
        return List.of("the members and the v2 data that an old cluster has stored");
    }

    @Override
    public Optional<BuildFiles> filesOf(String program) {
        return EtcdReleases.ofThisMachine().filesOf(program);
    }

    @Override
    public Optional<String> commitOf(Optional<String> program) {
        return EtcdVersion.commitOf(
                EtcdRelease.of(SystemOptions.local(Map.of(), program)).program());
    }

    @Override
    public List<Optional<String>> programs() {
        List<Optional<String>> programs = new ArrayList<>();
        if (EtcdReleases.installed(EtcdRelease.PROGRAM)) {
            programs.add(Optional.empty());
        }
        EtcdReleases.ofThisMachine().versions().forEach(version -> programs.add(Optional.of(version)));
        return programs;
    }

    /**
     * Returns the etcd binaries on the PATH and those of all cached releases, keyed by the paths at which the harness
     * looks for them inside its container image.
     */
    @Override
    public Map<String, Path> harnessImageBinaries() {
        Map<String, Path> programs = new TreeMap<>();
        for (String program : List.of("etcd", "etcdctl", "etcdutl")) {
            SearchPath.find(program)
                    .ifPresent(path -> programs.put(EtcdReleases.ofThisMachine().pathInImage(path), path));
            Path directory = EtcdReleases.ofThisMachine().directory();
            for (String version : EtcdReleases.ofThisMachine().versions()) {
                Path path = directory.resolve(version).resolve(program);
                if (Files.isExecutable(path)) {
                    programs.put("/opt/etcd/" + version + "/" + program, path);
                }
            }
        }
        return programs;
    }

    @Override
    public Map<String, String> harnessImageVariables() {
        return Map.of(EtcdReleases.BUNDLED_VARIABLE, "/opt/etcd");
    }

    /**
     * Packages the given binaries, or by default all cached releases plus the etcd on the PATH. A
     * missing etcd on the PATH is skipped, since the user did not request it.
     */
    @Override
    public List<Packaging> packagings(List<String> programs, Consumer<String> progress) {
        EtcdReleases releases = EtcdReleases.ofThisMachine();
        List<Packaging> specs = new ArrayList<>();
        if (programs.isEmpty()) {
            try {
                specs.add(packaging(EtcdRelease.PROGRAM));
            } catch (EnvironmentException e) {
                progress.accept("skipping the image for the etcd on the PATH: " + e.getMessage());
            }
        }
        for (String program : programs.isEmpty() ? releases.versions() : programs) {
            specs.add(packaging(releases.program(program)));
        }
        return specs;
    }

    /** Packages this binary and the tools in its directory. */
    static Packaging packaging(String program) {
        Path etcd = program.contains("/") ? Path.of(program) : ImagePrograms.require(program, "etcd-server");
        List<Path> programs = new ArrayList<>(List.of(etcd));
        Stream.of("etcdctl", "etcdutl")
                .map(etcd::resolveSibling)
                .filter(Files::isExecutable)
                .forEach(programs::add);
        EtcdRelease release = EtcdRelease.of(etcd.toString());
        return new Packaging.NativePrograms(release.version().text(), programs, release.officialImage());
    }

    @Override
    public Optional<Cause> causeOf(RunRecord run, Evidence evidence) {
        return LeaseExpiryCause.of(run, evidence);
    }

    @Override
    public Map<String, Predicate<Violation>> matchers() {
        return EtcdMatchers.OF_ETCD;
    }

    @Override
    public Optional<Function<RunRecord, ToLongFunction<RecordedCall>>> weakReads(KnownBug bug) {
        return bug.id().equals("etcd-serializable-reads")
                ? Optional.of(run -> new SerializableReads(run)::oldestState)
                : Optional.empty();
    }
}
