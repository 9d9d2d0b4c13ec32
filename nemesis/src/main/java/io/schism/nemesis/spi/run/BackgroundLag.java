package io.schism.nemesis.spi.run;

import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes one follower after another lag briefly, beside the other faults of a run. On a single machine, replication
 * takes less than a millisecond, so stale local reads would go undetected.
 */
final class BackgroundLag implements FaultSource {
    /** The label of the faults. */
    static final FaultLabel FAULT = new FaultLabel("lag", Target.FOLLOWER.id());

    /**
     * The delays, as fractions of the election timeout. The longest is for busy machines, where a client takes longer
     * to send its next request to another node.
     */
    private static final List<String> SHARES = List.of("0.25", "0.1", "0.75");

    private static final Duration HOLD = Duration.ofMillis(250);

    /** Linearizable reads stall at a node that lags, so the cluster is free of lag most of the time. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /**
     * If this many turns at the start delay nothing, the nodes do not talk to each other, as with a shared database.
     */
    private static final int TRIAL_TURNS = 3;

    private final FaultCatalog catalog;
    private @Nullable Context context;

    BackgroundLag(FaultCatalog catalog) {
        this.catalog = catalog;
    }

    @Override
    public Set<Control<?>> needs() {
        return catalog.variant(FAULT.fault(), FAULT.variant()).needs();
    }

    @Override
    public String prepare(Context context) {
        Optional<String> unsupported =
                catalog.variant(FAULT.fault(), FAULT.variant()).unsupportedReason(context.controls());
        unsupported.ifPresent(reason -> context.skipped().accept("replication lag: " + reason));
        this.context = unsupported.isEmpty() ? context : null;
        return unsupported.isEmpty() ? "and replication lag" : "";
    }

    @Override
    public void start(Nemesis nemesis, Feedback feedback) {
        Context prepared = context;
        if (prepared != null) {
            nemesis.drive(() -> run(nemesis, prepared));
        }
    }

    private static void run(Nemesis nemesis, Context context) {
        Random random = new Random(context.seed());
        Duration lastStart = context.timeLimit().minus(PAUSE);
        int turn = 0;
        while (!nemesis.stoppedBefore(nemesis.now().plus(PAUSE))) {
            List<Node> followers = undisturbedFollowers(nemesis, context.controls());
            Duration now = Duration.ofMillis(nemesis.now().toMillis());
            if (now.compareTo(lastStart) > 0) {
                return;
            }
            if (!followers.isEmpty()) {
                Node node = followers.get(random.nextInt(followers.size()));
                Map<String, String> parameters =
                        Map.of(PlannedFault.NODES.name(), node.name(), "share", SHARES.get(turn++ % SHARES.size()));
                PlannedFault lag = new PlannedFault(
                        nemesis.nextId(), now, HOLD, FAULT.fault(), FAULT.variant(), context.seed(), parameters);
                nemesis.execute(lag, Duration.ZERO).ifPresent(run -> nemesis.awaitUnlessStopped(run::ended));
                if (turn == TRIAL_TURNS && hadNoEffect(nemesis.summary())) {
                    return;
                }
            }
        }
    }

    private static boolean hadNoEffect(NemesisSummary summary) {
        return summary.missed().stream()
                        .filter(missed ->
                                missed.injected() && missed.fault().fault().equals(FAULT.fault()))
                        .count()
                >= TRIAL_TURNS;
    }

    private static List<Node> undisturbedFollowers(Nemesis nemesis, Controls controls) {
        return controls.cluster().leader().stream()
                .flatMap(leader -> controls.nodes().stream().filter(node -> !node.equals(leader)))
                .filter(node -> !nemesis.disturbs(node) && !controls.processes().stopped(node))
                .toList();
    }

    /** Returns empty, because the user has not asked for lag. */
    @Override
    public Optional<Missing> missing(NemesisSummary summary) {
        return Optional.empty();
    }
}
