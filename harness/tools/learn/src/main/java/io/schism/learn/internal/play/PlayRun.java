package io.schism.learn.internal.play;

import io.schism.checkers.UsageException;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.run.LiveCluster;
import io.schism.core.spi.run.RunProgress.Phase;
import io.schism.core.spi.run.TestRun;
import io.schism.learn.internal.play.UserRequests.Load;
import io.schism.nemesis.control.MessageControl.Fate;
import io.schism.nemesis.control.Node;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An {@linkplain TestRun#interactive interactive} run whose faults and operations come from the page. Thread-safe.
 */
public final class PlayRun {
    /** One client per node serves the user, and the others generate the load. */
    private static final String CONCURRENCY = "4n";

    /** The rate of a replay, in which random operations take the place of the user's. */
    private static final int REPLAY_RATE = 100;

    private static final int SEED_BOUND = 1_000_000;

    private final PlayOptions options;
    private final UserRequests requests;
    private final PlayWorkload workload;
    private final TestRun test;
    private @Nullable Offer offer;

    /**
     * What the cluster offers to the user.
     *
     * @param unavailable why an action is unavailable, by its id
     * @param endpoints the client address of each node; empty if other clients would mislead the checker
     */
    private record Offer(Map<String, String> unavailable, List<String> endpoints, String key) {}

    /**
     * Prepares a run without starting nodes or writing files.
     *
     * @param progressLog receives one-line progress messages
     * @throws UsageException if an option is invalid
     * @throws io.schism.api.environment.EnvironmentException if the system's binary is missing
     */
    public PlayRun(PlayOptions options, Consumer<String> progressLog) {
        this(options, Load.NONE, progressLog);
    }

    private PlayRun(PlayOptions options, Load load, Consumer<String> progressLog) {
        this.options = options;
        this.requests = new UserRequests(options.nodes(), load);
        this.workload = new PlayWorkload(PlayWorkload.registerOf(options.system()), requests);
        int seed = new SecureRandom().nextInt(SEED_BOUND);
        RunOptions run = RunConfiguration.builder()
                .plugins(options.plugins())
                .system(options.system())
                .nodes(options.nodes())
                .settings(options.settings())
                .workload(workload)
                .concurrency(CONCURRENCY)
                .rate(REPLAY_RATE)
                .faults(options.faults())
                .timeLimit(options.timeLimit())
                .seed(seed)
                .runs(options.runs())
                .commandLine(replayCommand(options, workload.name(), seed));
        options.binary().ifPresent(run::program);
        this.test = TestRun.interactive(run.build(), progressLog);
    }

    private static List<String> replayCommand(PlayOptions options, String workload, int seed) {
        List<String> command = new ArrayList<>(options.launcher());
        command.addAll(List.of("test", "--system", options.system().name(), "--nodes", "" + options.nodes()));
        options.binary().ifPresent(binary -> command.addAll(List.of("--binary", binary)));
        options.settings().forEach((name, value) -> command.addAll(List.of("--set", name + "=" + value)));
        command.addAll(List.of("--workload", workload, "--concurrency", CONCURRENCY));
        command.addAll(List.of("--rate", "" + REPLAY_RATE, "--seed", "" + seed));
        return command;
    }

    /** Returns the run, which the caller executes. */
    public TestRun test() {
        return test;
    }

    /**
     * Prepares the next run, with the same load and the settings of a request.
     *
     * @throws UsageException if a setting is invalid or cannot be changed from the page
     */
    PlayRun next(PageRequest request, Consumer<String> progressLog) {
        Map<String, String> changes = request.textsByName("settings");
        List<Setting> changeable = Setting.of(test.configuration());
        for (String name : changes.keySet()) {
            if (changeable.stream().noneMatch(setting -> setting.name().equals(name))) {
                throw new UsageException("setting (" + name + ") cannot be changed here; use --set");
            }
        }
        changeable.forEach(setting -> changes.remove(setting.name(), setting.value()));
        return new PlayRun(options.with(changes), requests.state().load(), progressLog);
    }

    /** Ends the workload, after which the run heals its faults and reaches a verdict as usual. */
    public void finish() {
        requests.finish();
    }

    /** Like {@link #finish}, but aborts a run whose cluster is still starting. */
    public void stop() {
        finish();
        if (test.cluster().isEmpty()) {
            test.stop();
        }
    }

    void inject(PageRequest request, Optional<String> leader) {
        FaultAction action = FaultAction.parse(request.text("action"));
        request.texts("nodes").forEach(this::indexOf);
        cluster().inject(action.family(), action.variant(), action.parameters(request, leader));
    }

    void settle(PageRequest request) {
        Fate fate = request.flag("deliver") ? Fate.DELIVER : Fate.DROP;
        if (!cluster().messages().settle(request.number("id", Integer.MAX_VALUE), fate)) {
            throw new IllegalStateException("this message is no longer held");
        }
    }

    void heal(PageRequest request) {
        cluster().heal(request.number("id", Integer.MAX_VALUE));
    }

    void healAll() {
        cluster().healAll();
    }

    void call(PageRequest request) {
        int node = indexOf(request.text("node"));
        String f = request.text("f");
        switch (f) {
            case PlayWorkload.READ -> requests.read(node);
            case PlayWorkload.WRITE -> requests.write(node);
            default -> throw new UsageException("f (" + f + ") must be read or write");
        }
    }

    void load(PageRequest request) {
        requests.load(new Load(request.number("rate", UserRequests.MAX_RATE), request.flag("reads")));
    }

    private int indexOf(String node) {
        List<String> nodes = cluster().info().nodes();
        if (!nodes.contains(node)) {
            throw new UsageException("node (" + node + ") must be one of " + String.join(", ", nodes));
        }
        return nodes.indexOf(node);
    }

    private LiveCluster cluster() {
        return running().orElseThrow(() -> new IllegalStateException("the cluster is not running"));
    }

    private Optional<LiveCluster> running() {
        return test.cluster().filter(cluster -> test.progress().phase() == Phase.RUNNING);
    }

    /** Returns the state of the controls. */
    State state() {
        return new State(running().map(this::offer).orElse(null), requests.state(), Setting.of(test.configuration()));
    }

    private synchronized Offer offer(LiveCluster cluster) {
        if (offer == null) {
            Map<String, String> unavailable = new LinkedHashMap<>();
            for (FaultAction action : FaultAction.values()) {
                cluster.unavailableReason(action.family(), action.variant())
                        .ifPresent(reason -> unavailable.put(action.id(), reason));
            }
            List<String> endpoints = new ArrayList<>();
            for (Node node : cluster.environment().nodes()) {
                InetSocketAddress address = cluster.environment().clientAddress(node);
                if (workload.toleratesOtherClients() && !address.isUnresolved()) {
                    endpoints.add(address.getHostString() + ":" + address.getPort());
                }
            }
            offer = new Offer(unavailable, endpoints, PlayWorkload.USER_KEY_NAME);
        }
        return offer;
    }

    record State(@Nullable Offer offer, UserRequests.State requests, List<Setting> settings) {}
}
