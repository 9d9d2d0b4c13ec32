package io.schism.roles;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.spi.DetailMap;
import io.schism.core.RunningCluster;
import io.schism.core.spi.run.LiveCluster;
import io.schism.nemesis.Polling;
import io.schism.results.spi.ApplicationEvents;
import io.schism.roles.RoleHistory.Kind;
import io.schism.roles.RoleHistory.LeasedKey;
import io.schism.roles.RoleHistory.Report;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One test of a role, in call order: start the instances, and after each fault wait for their recovery. Not
 * thread-safe.
 */
final class RoleRun {
    /** The row of the timeline for what the harness does. */
    static final String TEST = ApplicationEvents.RESULT;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration DISTURB_INTERVAL = Duration.ofMillis(500);
    private static final Duration MIN_RECOVERY_TIMEOUT = Duration.ofSeconds(30);

    /** Stands in for the TTL if the instances have no leases. */
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(3);

    /** The time after a heal for delayed requests to show their effect, before the role moves on. */
    private static final Duration LINGER = Duration.ofSeconds(1);

    record Options(
            int instances,
            int rounds,
            Duration timeLimit,
            Duration grace,
            Optional<Duration> recoveryTimeout,
            long seed) {}

    /** Ends a run early. */
    private static final class Ended extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final transient CheckResult result;

        Ended(CheckResult result) {
            super(result.reason(), null, false, false);
            this.result = result;
        }
    }

    private final Role role;
    private final String subject;
    private final Options options;
    private final RunningCluster cluster;
    private final LiveCluster live;
    private final Random random;
    private final RoleRecorder recorder;
    private final EtcdObserver etcd;
    private final Map<String, RoleInstance> instances = new LinkedHashMap<>();
    private final List<Scenario> played = new ArrayList<>();
    private final List<String> exits = new ArrayList<>();
    private boolean started;
    private int expiredLeases;
    private Optional<RoleInstance> lastDeposed = Optional.empty();
    private long faultStart;
    private int disturbances;
    private Duration recoveryTimeout;

    RoleRun(Role role, ClassLoader loader, Options options, RunningCluster cluster) {
        this.role = role;
        this.subject = role.name().replace('-', ' ');
        this.options = options;
        this.cluster = cluster;
        live = cluster.unwrap(LiveCluster.class);
        random = new Random(options.seed());
        recorder = new RoleRecorder(System.nanoTime() - cluster.elapsed().toNanos(), this::show);
        AtomicInteger starts = new AtomicInteger();
        for (char name = 'a'; instances.size() < options.instances(); name++) {
            instances.put(String.valueOf(name), new RoleInstance(String.valueOf(name), role, loader, recorder, starts));
        }
        recoveryTimeout = live.configuration().readyTimeout();
        etcd = new EtcdObserver(live, recorder, this::show, this::firstSenderOf);
    }

    /** Runs the test, and finishes the cluster with its result. */
    void execute() {
        Thread heartbeat = DaemonThread.start("schism-heartbeat", () -> {
            do {
                recorder.add(new Report(Kind.HEARTBEAT, RoleHistory.ALL, now(), ""));
            } while (Polling.sleep(InstanceAgent.HEARTBEAT));
        });
        CheckResult result = CheckResult.unknown(TEST, "the test of the " + subject + " was aborted");
        List<String> notes = new ArrayList<>();
        try (etcd) {
            start();
            for (int round = 0; round < options.rounds(); round++) {
                order().forEach(this::play);
            }
            long end = now();
            while (check().until() < end) {
                pause();
            }
            result = conclusion();
            notes.addAll(notes());
        } catch (Ended e) {
            result = e.result;
        } catch (StoreException | EnvironmentException | IllegalStateException e) {
            result = CheckResult.unknown(TEST, "the test of the " + subject + " could not go on: " + e.getMessage());
        } finally {
            heartbeat.interrupt();
            var _ = cluster.finish(result, notes);
        }
    }

    private void start() {
        etcd.start();
        role.setUp(this);
        instances.values().forEach(instance -> instance.start(cluster));
        awaitReady();
        role.awaitRecovery(this);
        started = true;
        List<LeasedKey> keys = history().keys();
        if (role.usesLeases() && keys.isEmpty() && etcd.prefix().isPresent()) {
            sleep(Duration.ofNanos(RoleHistory.LAG));
            if (history().keys().isEmpty()) {
                throw unknown("no key under " + etcd.prefix().get()
                        + " has a lease; name the application's keys with set(\"prefix\", ...)");
            }
        }
        if (!role.usesLeases() || keys.isEmpty()) {
            return;
        }
        if (keys.stream().allMatch(key -> key.owner().isEmpty())) {
            throw unknown("no instance sent a lease's ID through self.endpoints(); connect only through those");
        }
        // Leases must be renewed without any fault too.
        sleep(ttl().plus(options.grace()));
        recover(Duration.ZERO);
    }

    /** Begins with the faults that a valid run needs, in case the time limit does not allow for all. */
    private List<Scenario> order() {
        List<Scenario> order = new ArrayList<>(applicable());
        Collections.shuffle(order, random);
        Set<Scenario> first = role.usesLeases()
                ? EnumSet.of(Scenario.LONG_PARTITION, Scenario.LONG_REFUSAL)
                : EnumSet.of(Scenario.RESET, Scenario.SHORT_REFUSAL);
        order.sort(Comparator.comparing((Scenario scenario) -> !first.contains(scenario))
                .thenComparing(scenario -> scenario != Scenario.SOLE_SURVIVOR));
        return order;
    }

    private Set<Scenario> applicable() {
        Set<Scenario> scenarios = EnumSet.allOf(Scenario.class);
        if (!role.hasOwner()) {
            scenarios.remove(Scenario.SOLE_SURVIVOR);
        }
        return scenarios;
    }

    private void play(Scenario scenario) {
        Duration expected = scenario.outlastsLease() ? ttl().plus(options.grace()) : ttl().dividedBy(2);
        if (cluster.elapsed().plus(expected).compareTo(options.timeLimit()) > 0) {
            return;
        }
        sleep(DISTURB_INTERVAL); // lets an instance that has just lost its turn wait again
        for (RoleInstance target : targets(scenario)) {
            faultStart = now();
            disturbances = 0;
            recorder.faultBegan(target.name());
            boolean injected = scenario.play(this, target);
            recorder.faultsEnded();
            if (injected) {
                played.add(scenario);
                recover(Duration.ofNanos(now() - faultStart));
                return;
            }
        }
    }

    /** Returns the instances that have a connection, the preferred target first. */
    private List<RoleInstance> targets(Scenario scenario) {
        if (scenario == Scenario.SOLE_SURVIVOR) {
            return lastDeposed.stream().toList();
        }
        List<RoleInstance> targets = new ArrayList<>(instances.values());
        Collections.shuffle(targets, random);
        Optional<String> owner = role.owner(history());
        boolean preferOwner = scenario.outlastsLease() || (scenario != Scenario.PAUSED_MEMBER && random.nextBoolean());
        targets.sort(Comparator.comparing(target -> owner.equals(Optional.of(target.name())) != preferOwner));
        targets.removeIf(target -> target.faults().connectedNodes().isEmpty());
        return targets;
    }

    private void recover(Duration fault) {
        cluster.awaitReady();
        etcd.avoid(Optional.empty());
        sleep(LINGER);
        awaitReady();
        awaitRecovery(fault);
    }

    /** Waits until the role works again after a fault of some duration. */
    void awaitRecovery(Duration fault) {
        Duration backoff = fault.plus(ttl().multipliedBy(2));
        recoveryTimeout = options.recoveryTimeout().orElse(Collections.max(List.of(backoff, MIN_RECOVERY_TIMEOUT)));
        role.awaitRecovery(this);
    }

    private CheckResult conclusion() {
        long interrupted = played.stream().filter(Scenario::closesConnections).count();
        String hint = played.isEmpty()
                ? "raise timeLimit, and connect through self.endpoints()"
                : role.usesLeases()
                                && history().keys().stream()
                                        .allMatch(key -> key.owner().isEmpty())
                        ? "no instance was seen to attach a lease to a key"
                        : "raise timeLimit, or lower the TTL";
        if (role.usesLeases() ? expiredLeases == 0 : interrupted == 0) {
            return CheckResult.unknown(
                    TEST, "no fault " + (role.usesLeases() ? "expired a lease" : "interrupted a watch") + "; " + hint);
        }
        return CheckResult.valid(
                TEST,
                "the " + subject + " kept its rules through " + Formats.count(played.size(), "fault")
                        + ", of which "
                        + (role.usesLeases()
                                ? expiredLeases + " outlasted a lease with a TTL of "
                                        + Formats.duration(ttl().toNanos())
                                : interrupted + " interrupted a watch"));
    }

    private List<String> notes() {
        List<String> notes = new ArrayList<>();
        notes.add("Injected " + played.size() + " of "
                + options.rounds() * applicable().size() + " faults: " + labels(played) + ".");
        if (!exits.isEmpty()) {
            notes.add("Instances exited by themselves " + Formats.count(exits.size(), "time") + ", and were restarted: "
                    + exits.get(0) + ".");
        }
        Set<Scenario> missing = applicable();
        played.forEach(missing::remove);
        if (!missing.isEmpty()) {
            notes.add("Not injected, for lack of time, of a suitable link or of a permission: "
                    + labels(List.copyOf(missing)) + ".");
        }
        etcd.prefix()
                .ifPresent(prefix -> notes.add(
                        "Only the keys under " + prefix + " were observed, because the user may not read all."));
        if (instance("a").faults().variables().containsKey("ETCDCTL_CACERT")) {
            notes.add(
                    "Schism ended the instances' TLS to see their leases, so their handshake with etcd itself was not tested.");
        }
        List<String> limits = role.check(history(), options.grace()).limits();
        if (!limits.isEmpty()) {
            notes.add("A limit of the design, not a bug: " + limits.get(0)
                    + (limits.size() == 1 ? "" : " (and " + Formats.count(limits.size() - 1, "similar case") + ")")
                    + ". Only fencing makes such work safe: guard it with the key's create_revision.");
        }
        return notes;
    }

    private static String labels(List<Scenario> scenarios) {
        return scenarios.stream().sorted().distinct().map(Scenario::label).collect(Collectors.joining(", "));
    }

    // What scenarios use

    /** Holds the active fault until the target has lost a lease, and a violation would have shown. */
    void holdUntilExpiry(RoleInstance target) {
        Duration ttl = ttl();
        boolean leased = history().keysOf(target.name()).stream().anyMatch(key -> key.deleted() > faultStart);
        // A new leader of etcd extends every lease.
        long limit = faultStart + (leased ? ttl.multipliedBy(2).plusSeconds(3) : ttl.plusSeconds(1)).toNanos();
        while (now() < limit && !hasLostLease(target)) {
            hold(target, DISTURB_INTERVAL);
        }
        if (hasLostLease(target)) {
            expiredLeases++;
            lastDeposed = Optional.of(target);
            hold(target, options.grace().plus(DISTURB_INTERVAL));
        }
    }

    private boolean hasLostLease(RoleInstance target) {
        return history().keysOf(target.name()).stream().anyMatch(key -> key.leaseEnded() && key.deleted() > faultStart);
    }

    /** Holds the active fault, while the role makes changes that the target must not miss. */
    void hold(RoleInstance target, Duration duration) {
        Deadline end = Deadline.after(duration);
        do {
            disturb(target);
            sleep(Duration.ofNanos(Math.min(DISTURB_INTERVAL.toNanos(), end.remainingNanos())));
        } while (!end.passed());
    }

    void disturb(RoleInstance target) {
        role.disturb(this, target.name(), disturbances++ == 0);
    }

    /** Returns a duration that a client which renews its lease at a third of the TTL can survive. */
    Duration fractionOfTtl() {
        return Duration.ofNanos((long) (ttl().toNanos() * (0.2 + 0.3 * random.nextDouble())));
    }

    Duration ttl() {
        return etcd.leasedKeys().stream()
                .map(LeasedKey::ttl)
                .filter(ttl -> !ttl.isZero())
                .max(Comparator.naturalOrder())
                .orElse(DEFAULT_TTL);
    }

    boolean toleratesMemberFault() {
        return cluster.nodes().size() >= 3;
    }

    void beginMemberFault(String member) {
        recorder.faultBegan(RoleHistory.ALL);
        etcd.avoid(Optional.of(member));
    }

    /** Waits until the user's code has started in every instance. */
    void awaitReady() {
        recoveryTimeout = live.configuration().readyTimeout();
        await(history -> names().stream()
                .filter(name -> history.latest(name, Kind.READY).isEmpty())
                .findFirst()
                .map(name -> new RoleViolation(
                        "instance-not-ready",
                        "Instance not ready: the code that starts " + name
                                + " had not returned within ready-timeout (its log shows where it waits, and the machine's load)",
                        now(),
                        List.of(name))));
    }

    // What roles use

    /**
     * Waits until a condition holds, and otherwise ends the run. Stalls do not count against the timeout. Before the
     * first fault, the test is more likely wrong than the library, so the result is unknown.
     *
     * @param unmet returns what is wrong now, or empty once all is well
     */
    void await(Function<RoleHistory, Optional<RoleViolation>> unmet) {
        long since = now();
        for (Optional<RoleViolation> left = unmet.apply(check()); left.isPresent(); left = unmet.apply(check())) {
            for (RoleInstance instance : instances.values()) {
                if (!started && instance.isRefusedPersistently()) {
                    throw unknown(instance.name() + " " + instance.refusal().orElseThrow());
                }
            }
            if (now() > history().deadline(since, recoveryTimeout, names().toArray(String[]::new))) {
                RoleViolation last = left.get();
                String message = last.message() + ", after " + Formats.duration(now() - since) + " without faults";
                var _ = etcd.currentRevision(); // throws unless etcd is available
                throw started
                        ? invalid(new RoleViolation(last.anomaly(), message, last.time(), last.instances()))
                        : unknown("the " + subject + " did not work before the first fault. " + message
                                + connectionHint());
            }
            pause();
        }
    }

    private String connectionHint() {
        for (RoleInstance instance : instances.values()) {
            if (instance.refusal().isPresent()) {
                return ". " + instance.name() + " " + instance.refusal().get();
            }
        }
        return instances.values().stream()
                        .allMatch(instance -> instance.faults().responses() == 0)
                ? ". No instance has connected through self.endpoints()"
                : "";
    }

    /** Waits, and checks the history meanwhile. */
    void sleep(Duration duration) {
        Deadline end = Deadline.after(duration);
        while (!end.passed()) {
            pause();
            var _ = check();
        }
    }

    private void pause() {
        if (!Polling.sleep(POLL_INTERVAL)) {
            throw new Ended(CheckResult.unknown(TEST, "the test was interrupted"));
        }
    }

    /** Ends the run at the first violation. Restarts an instance that has exited, as a supervisor would. */
    private RoleHistory check() {
        for (RoleInstance instance : instances.values()) {
            instance.takeExit().ifPresent(reason -> {
                if (!started) {
                    throw unknown(instance.name() + " " + reason + " before the first fault"
                            + instance.refusal()
                                    .map(refusal -> ". It " + refusal)
                                    .orElse(""));
                }
                exits.add(instance.name() + " " + reason);
                instance.restart();
            });
        }
        RoleHistory history = history();
        role.check(history, options.grace()).first().ifPresent(violation -> {
            String message = violation.message()
                    + role.aftermath(this, violation).map(". "::concat).orElse("");
            throw invalid(new RoleViolation(violation.anomaly(), message, violation.time(), violation.instances()));
        });
        return history;
    }

    private Ended unknown(String reason) {
        return new Ended(CheckResult.unknown(
                TEST,
                reason + "; see the instances' logs in " + cluster.directory().resolve("application")));
    }

    private static Ended invalid(RoleViolation violation) {
        String message = violation.message() + ".";
        Evidence evidence = new Evidence(
                        Anomaly.of(violation.anomaly()),
                        message,
                        message,
                        List.of(),
                        DetailMap.of(new ApplicationEvents.Involved(violation.instances())),
                        null)
                .withTime(violation.time());
        return new Ended(CheckResult.invalid(TEST, message, Map.of(), List.of(evidence))
                .withDetails(new CheckResult.FirstViolation(violation.time())));
    }

    RoleHistory history() {
        long before = now();
        etcd.update();
        return recorder.history(etcd.leasedKeys(), before);
    }

    void record(Report report) {
        recorder.add(report);
    }

    long now() {
        return recorder.now();
    }

    long faultStart() {
        return faultStart;
    }

    List<String> names() {
        return List.copyOf(instances.keySet());
    }

    RoleInstance instance(String name) {
        return Objects.requireNonNull(instances.get(name), name);
    }

    /** Returns a random instance other than the given one. */
    String other(String name) {
        List<String> others =
                names().stream().filter(each -> !each.equals(name)).toList();
        return others.get(random.nextInt(others.size()));
    }

    EtcdObserver etcd() {
        return etcd;
    }

    RunningCluster cluster() {
        return cluster;
    }

    private void show(String instance, String text, long time) {
        if (instance.equals(TEST)) {
            cluster.event(text);
        } else {
            instance(instance).faults().event(text, Duration.ofNanos(time));
        }
    }

    private Optional<String> firstSenderOf(List<byte[]> encodings) {
        return instances.values().stream()
                .flatMap(instance -> encodings.stream()
                        .flatMapToLong(bytes -> instance.faults().firstSent(bytes).stream())
                        .mapToObj(time -> Map.entry(instance.name(), recorder.sinceStart(time))))
                .min(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
    }
}
