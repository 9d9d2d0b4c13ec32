package io.schism.core.internal.supervisor;

import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.nemesis.Hazard;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessExit;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.Hazards;
import io.schism.nemesis.spi.family.Recovery;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Decides whether a fault excuses a node for stopping. Thread-safe. */
final class StopExemptions {
    /** How long after its disk or a name has recovered a process may still be shutting down because of an error. */
    private static final Duration SHUTDOWN_TIME = Duration.ofSeconds(10);

    private static final ExemptionRule LATE_REMOVAL =
            new ExemptionRule("indeterminate-removal", "a failed request to remove the node may have been applied");

    /** The errors that an injected disk fault returns, as C libraries, Go and SQLite print them. */
    private static final Pattern ERRNO = Pattern.compile(
            "(?i)input/output error|i/o error|no space left|read-only file system|disk is full|\\bE(IO|NOSPC|ROFS)\\b");

    private static final String WAITED = "time(d )?out|deadline|\\bstall|too (long|slow)";
    private static final Pattern IO_FAILURE =
            Pattern.compile("(?i)IOException|disk|storage|file|director|write|sync|flush|" + WAITED);
    private static final Pattern NO_MEMORY =
            Pattern.compile("(?i)memory|heap|allocat|mmap|new (OS|native) thread|" + WAITED);
    private static final Pattern MEMBERSHIP = Pattern.compile(
            "(?i)member|cluster|peer|remov|join|config|group|leader|quorum|bootstrap|discovery|address|" + WAITED);

    /** A failed lookup, as the JVM, Go and the C libraries report it. */
    private static final Pattern UNRESOLVED = Pattern.compile("(?i)unknown ?host|unresolv|no such host|\\blookup\\b"
            + "|(not|n't|unable to|fail\\w* to) resolve|name resolution|name or service not known|bad address"
            + "|host ?(name )?not found|getaddrinfo|NXDOMAIN|ENOTFOUND|EAI_(NONAME|AGAIN)");

    private final Controls controls;
    private final long origin;

    /** The {@link System#nanoTime()} at which the last probe began that a node answered while a name failed. */
    private final Map<Node, Long> served = new ConcurrentHashMap<>();

    /** Creates the rules of a run whose history starts at the {@link System#nanoTime()} {@code origin}. */
    StopExemptions(Controls controls, long origin) {
        this.controls = controls;
        this.origin = origin;
    }

    /** Returns the exemption for an exit during a hazard on the same node. */
    Optional<Exemption> forExit(ExitDiagnosis diagnosis) {
        ProcessExit exit = diagnosis.exit();
        Node node = exit.node();
        if (!exit.companion().isEmpty()) {
            return Optional.empty();
        }
        if (!controls.nodes().contains(node) && explains(Hazard.MEMBERSHIP_CHANGE, diagnosis)) {
            // The node exists only for a membership fault, which adds and removes it.
            return Optional.of(rule(Hazard.MEMBERSHIP_CHANGE)
                    .on(List.of(node.name()), exit.startedAt() - origin, exit.noticedAt() - origin));
        }
        return controls.hazards().of(node).stream()
                .filter(period -> covers(period, exit))
                .filter(period -> explains(period.hazard(), diagnosis))
                .filter(period -> !hidesNames(period) || controls.processes().policyRestarts(exit))
                .findFirst()
                .map(period -> during(period, node));
    }

    /** Returns whether an exit that is not excused would be, if the node had a restart policy. */
    boolean lacksRestartPolicy(ExitDiagnosis diagnosis) {
        return controls.hazards().of(diagnosis.exit().node()).stream()
                .anyMatch(period ->
                        hidesNames(period) && covers(period, diagnosis.exit()) && explains(period.hazard(), diagnosis));
    }

    /** Returns whether stopping in this way is a correct response to the hazard. */
    static boolean explains(Hazard hazard, ExitDiagnosis diagnosis) {
        return switch (hazard) {
            // A program that reads corrupt data can fail in any way.
            case CORRUPTION -> true;
            // A panic is a common way to stop on a failed system call, but a nil dereference is not.
            // The error that ends the process may be a later one, so the failed call counts anywhere in the log.
            case IO_ERROR ->
                !diagnosis.hitProgrammingError() && (diagnosis.mayStemFrom(IO_FAILURE) || diagnosis.logged(ERRNO));
            case MEMORY_LIMIT ->
                !diagnosis.hitProgrammingError() && (diagnosis.exit().oomKilled() || diagnosis.mayStemFrom(NO_MEMORY));
            case IO_STALL -> !diagnosis.panicked() && diagnosis.mayStemFrom(IO_FAILURE);
            case MEMBERSHIP_CHANGE -> !diagnosis.panicked() && diagnosis.mayStemFrom(MEMBERSHIP);
            // Every node is exposed, and warns of failed lookups, so the error that ended it must be one.
            case UNRESOLVED_NAME ->
                !diagnosis.hitProgrammingError()
                        && diagnosis.mayStemFrom(UNRESOLVED)
                        && diagnosis.loggedLast(UNRESOLVED);
        };
    }

    /** Returns whether an {@linkplain #forExit excused} process failed without a sign that a hazard was the cause. */
    boolean lacksEvidence(ExitDiagnosis diagnosis) {
        ProcessExit exit = diagnosis.exit();
        List<Hazard> hazards = controls.hazards().of(exit.node()).stream()
                .filter(period -> covers(period, exit))
                .map(Hazards.Period::hazard)
                .toList();
        // Only a temporary node or an indeterminate removal is excused outside a period.
        List<Hazard> causes = hazards.isEmpty() ? List.of(Hazard.MEMBERSHIP_CHANGE) : hazards;
        return diagnosis.failedSilently() && causes.stream().noneMatch(hazard -> leftTrace(hazard, diagnosis));
    }

    private static boolean leftTrace(Hazard hazard, ExitDiagnosis diagnosis) {
        return switch (hazard) {
            case CORRUPTION -> true;
            case IO_ERROR, IO_STALL -> diagnosis.loggedLast(IO_FAILURE) || diagnosis.logged(ERRNO);
            case MEMORY_LIMIT ->
                diagnosis.loggedLast(NO_MEMORY) || diagnosis.exit().oomKilled();
            case MEMBERSHIP_CHANGE -> diagnosis.loggedLast(MEMBERSHIP);
            case UNRESOLVED_NAME -> diagnosis.loggedLast(UNRESOLVED);
        };
    }

    private static boolean impairsDisk(Hazards.Period period) {
        return period.hazard() == Hazard.IO_ERROR || period.hazard() == Hazard.IO_STALL;
    }

    private static boolean hidesNames(Hazards.Period period) {
        return period.hazard() == Hazard.UNRESOLVED_NAME;
    }

    private boolean covers(Hazards.Period period, ProcessExit exit) {
        Long to = period.to();
        // A node that was up before a name failed must survive that.
        long startTime = Recovery.restartTimeout(controls.cluster().timeScale()).toNanos();
        return exit.noticedAt() >= period.from()
                && (!hidesNames(period) || (period.from() - exit.startedAt() <= startTime && !hasServed(exit)))
                && (to == null || (exit.startedAt() <= to && exit.noticedAt() <= to + grace(period, exit.node())));
    }

    /** Returns whether a failed lookup could excuse the node now, unless it has {@linkplain #served served}. */
    boolean mayFailToResolve(Node node) {
        return controls.hazards().of(node).stream()
                .filter(StopExemptions::hidesNames)
                .anyMatch(period -> {
                    Long to = period.to();
                    return to == null || System.nanoTime() <= to + grace(period, node);
                });
    }

    /** Records that a node was ready in a probe that began at a {@link System#nanoTime()}, and so has started. */
    void served(Node node, long probed) {
        served.put(node, probed);
    }

    private boolean hasServed(ProcessExit exit) {
        Long probed = served.get(exit.node());
        return probed != null && probed >= exit.startedAt() && probed <= exit.noticedAt();
    }

    private long grace(Hazards.Period period, Node node) {
        if (hidesNames(period)) {
            return SHUTDOWN_TIME.plus(failureCache(node)).toNanos();
        }
        return impairsDisk(period) ? SHUTDOWN_TIME.toNanos() : 0;
    }

    /** Returns for how long a node may still see a failed lookup after the name has returned. */
    private Duration failureCache(Node node) {
        return controls.find(Control.NAME_CACHES)
                .map(caches -> caches.of(node).failureAllowance())
                .orElse(Duration.ZERO);
    }

    /** Returns the latest exemption for a process that has stopped serving without an exit, and so needs a restart. */
    Optional<Exemption> forHalt(Node node) {
        return controls.hazards().of(node).stream()
                .filter(period -> impairsDisk(period) || isIndeterminateRemoval(period))
                .filter(period -> period.to() != null && !controls.processes().restartedAfter(node, period.to()))
                .max(Comparator.comparingLong(period -> Objects.requireNonNull(period.to()) + grace(period, node)))
                .map(period -> during(period, node));
    }

    /** Returns the exemption for a missing member whose removal was requested and has not been undone. */
    Optional<Exemption> forAbsence(Node node) {
        return controls.hazards().of(node).stream()
                .filter(period -> period.hazard() == Hazard.MEMBERSHIP_CHANGE
                        || (period.hazard() == Hazard.CORRUPTION && !period.aborted()))
                .reduce((earlier, later) -> later)
                .filter(period -> period.to() == null || period.aborted())
                .map(period -> period.aborted()
                        ? LATE_REMOVAL.on(List.of(node.name()), period.from() - origin, Exemption.OPEN)
                        : during(period, node));
    }

    /** Returns whether a hazard is active on the node. Its fault then decides when the node starts again. */
    boolean exposed(Node node) {
        return controls.hazards().of(node).stream().anyMatch(period -> period.to() == null);
    }

    private static boolean isIndeterminateRemoval(Hazards.Period period) {
        return period.hazard() == Hazard.MEMBERSHIP_CHANGE && period.aborted();
    }

    private Exemption during(Hazards.Period period, Node node) {
        Long to = period.to();
        return rule(period.hazard())
                .on(
                        List.of(node.name()),
                        period.from() - origin,
                        to == null ? Exemption.OPEN : to + grace(period, node) - origin);
    }

    private static ExemptionRule rule(Hazard hazard) {
        return switch (hazard) {
            case IO_ERROR, IO_STALL ->
                new ExemptionRule("injected-io-error", "the node's disk was full, read-only, failing or hung");
            case CORRUPTION -> new ExemptionRule("injected-corruption", "the node's files were corrupted");
            case MEMORY_LIMIT -> new ExemptionRule("injected-memory-limit", "the node's memory was limited");
            case MEMBERSHIP_CHANGE -> new ExemptionRule("membership-change", "the node was being removed or added");
            case UNRESOLVED_NAME ->
                new ExemptionRule("unresolved-name", "the node started while a name failed, and has a restart policy");
        };
    }
}
