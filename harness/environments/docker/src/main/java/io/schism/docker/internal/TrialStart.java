package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.exception.DockerException;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.CommandScope;
import io.schism.api.spi.system.ClusterIdentity;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.TestDefaults;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.thread.Deadline;
import io.schism.docker.internal.ComposeCommand.Action;
import io.schism.docker.internal.TrialStartResult.Replica;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * Starts a Compose file once before the first run, to find out which services can start, which are the nodes, and where
 * those keep their data. Not thread-safe.
 */
final class TrialStart {
    /** Covers a health check that fails with Docker's default interval and retries. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    private static final Duration SERVE_TIMEOUT = Duration.ofMinutes(2);

    /** How long to wait for further servers and connections after the last. */
    private static final Duration QUIET_TIME = Duration.ofSeconds(30);

    private static final Duration DATA_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private static final String CLOSED =
            " (a service that needs this machine or the internet must be on a network with internal: false)";

    private final String run = "trial-" + UUID.randomUUID().toString().substring(0, 8);
    private final DockerEngine engine = DockerEngine.connect();
    private final DockerClient client = engine.client();
    private final NodeSelection selection;
    private final LeftOut leftOut;
    private final ComposeCommand compose;
    private final String helperImage;
    private final TrialStartWaits waits;

    private TrialStart(ComposeModel model, NodeSelection selection, Optional<String> helperBase) {
        this.selection = selection;
        this.leftOut = selection.leftOut;
        this.compose = new ComposeCommand(model.file());
        this.helperImage = engine.sidecarImage(helperBase, CommandScope::announce);
        this.waits = new TrialStartWaits(CommandScope::announce, id -> ProcessTree.isWorking(client, id));
    }

    /** See {@link io.schism.api.spi.image.ImageStore.Provider#readCompose}. Thread-safe. */
    static synchronized NodeSelection.Result select(
            ComposeModel model, List<String> named, DatabaseProvider system, Optional<String> helperBase) {
        Optional<ClusterIdentity> identity =
                system instanceof ClusterIdentity askable ? Optional.of(askable) : Optional.empty();
        NodeSelection selection = new NodeSelection(
                model, named, system.name(), TestDefaults.of(system).defaultClientPort(), identity.isPresent());
        TrialStart trial = new TrialStart(model, selection, helperBase);
        try (TrialStartWaits _ = trial.waits) {
            trial.provideImages();
            return KeptSelection.read(
                    AnswerCache.ofUser().reuseOr(trial.key(named, system, identity), () -> trial.run(identity)), model);
        }
    }

    /** Provides the images once for all processes of the command, and leaves out the services that lack theirs. */
    private void provideImages() {
        String file = AnswerCache.Key.of(List.of(new ComposeIsolation(leftOut.rest()).isolated(Map.of(), "")))
                .ofCommand();
        String failures = AnswerCache.ofUser()
                .reuseOr(
                        new AnswerCache.Key(file, Optional.empty()),
                        () -> new AnswerCache.Answer(Json.line(buildOrPull()), false));
        Json.mapper()
                .readTree(failures)
                .forEachEntry((service, reason) -> leftOut.add(service, reason.asString(""), ""));
        selection.requireExpected();
    }

    /** Returns why services have no image. Compose pulls with the user's registry credentials. */
    private Map<String, String> buildOrPull() {
        ComposeModel model = leftOut.rest();
        ObjectNode project = isolated();
        Map<String, String> failures = new LinkedHashMap<>();
        for (String service : model.services().stream().filter(model::isBuilt).toList()) {
            waits.begin("building the image of " + service, ComposeCommand.TIMEOUT);
            compose.run(project, ComposeCommand.TIMEOUT, Action.BUILD, List.of(service))
                    .ifPresent(error -> failures.put(service, "cannot be built (" + error + ")"));
        }
        Map<String, Optional<String>> pulls = new HashMap<>();
        for (String service : model.services()) {
            String image = model.image(service);
            if (model.withDependencies(List.of(service)).stream().noneMatch(failures::containsKey)
                    && !engine.contains(image)) {
                waits.begin("pulling " + image, ComposeCommand.TIMEOUT);
                pulls.computeIfAbsent(
                                image,
                                any -> compose.run(project, ComposeCommand.TIMEOUT, Action.PULL, List.of(service)))
                        .ifPresent(error -> failures.put(service, "cannot pull image " + image + " (" + error + ")"));
            }
        }
        waits.end();
        failures.replaceAll((_, reason) -> Secrets.maskMessage(reason));
        return failures;
    }

    /** An adapter that cannot be asked adds only its name and port, so that editing it costs no trial. */
    private AnswerCache.Key key(List<String> named, DatabaseProvider system, Optional<ClusterIdentity> identity) {
        ComposeModel model = leftOut.rest();
        List<String> facts = new ArrayList<>(List.of(
                system.name(),
                TestDefaults.of(system).defaultClientPort().toString(),
                named.toString(),
                leftOut.notes().toString(),
                engine.description(),
                engine.imageId(helperImage)));
        for (String service : model.services()) {
            facts.add(
                    model.isBuilt(service) ? imageContent(model.image(service)) : engine.imageId(model.image(service)));
            model.furtherImages(service)
                    .forEach(image -> facts.add(engine.contains(image) ? engine.imageId(image) : ""));
        }
        return TrialStartKey.of(
                model,
                facts,
                identity.map(ClusterIdentity::askedWith).orElse(Map.of()),
                identity.isPresent() ? List.of(TrialStart.class, system.getClass()) : List.of(TrialStart.class));
    }

    /** Every build yields a new ID, because Compose labels the image with the project, whose name is new. */
    private String imageContent(String image) {
        Map<String, Object> details = client.inspectImageCmd(image).exec().getRawValues();
        Map<Object, Object> config = new TreeMap<>();
        if (details.get("Config") instanceof Map<?, ?> all) {
            config.putAll(all);
            config.keySet().removeAll(List.of("Labels", "Image", "Hostname")); // the last two are of the previous step
        }
        return details.get("RootFS") == null ? engine.imageId(image) : details.get("RootFS") + " " + config;
    }

    private ObjectNode isolated() {
        ObjectNode project = new ComposeIsolation(leftOut.rest()).isolated(DockerCleanup.labels(run), helperImage);
        SetUp.runOnce(
                project, service -> leftOut.rest().services().contains(service) && selection.mayConfigure(service));
        return project;
    }

    private AnswerCache.Answer run(Optional<ClusterIdentity> identity) {
        CommandScope.announce(
                TrialStartWaits.PREFIX + "starting " + leftOut.rest().file() + " to find its nodes");
        Thread cleanup = new Thread(() -> new DockerCleanup(engine).removeOwn(run), "schism-trial-cleanup");
        Runtime.getRuntime().addShutdownHook(cleanup);
        try {
            startServices();
            Map<Replica, String> containers = containers();
            waits.watch(containers.values());
            waits.end();
            try (ContainerObserver observer = new ContainerObserver(
                    client, new Helpers(client, run, helperImage), containers, identity, selection::ports)) {
                List<TrialStartResult> seen = awaitCluster(observer, containers).stream()
                        .map(it -> withData(it, containers))
                        .toList();
                containers.forEach(
                        (replica, id) -> leaveOutIfFailed(replica.service(), id, selection.lacksMembers(seen)));
                NodeSelection.Result result = selection.decide(
                        seen, replica -> ContainerLogs.forError(client, containers.getOrDefault(replica, "")));
                return new AnswerCache.Answer(
                        KeptSelection.write(result.withNotes(observer.unfinishedScripts().stream()
                                .map(Replica::service)
                                .distinct()
                                .filter(result.ports()::containsKey)
                                .map(service -> "the start script of " + service + " keeps starting programs, so its"
                                        + " first server is taken for the node; if that one is temporary, exec the"
                                        + " real one within a minute")
                                .toList())),
                        waits.areConclusive() && !leftOut.hasFailures());
            }
        } catch (DockerException | FaultException e) {
            throw new EnvironmentException(
                    "cannot observe the services: "
                            + String.valueOf(e.getMessage()).strip(),
                    e);
        } catch (EnvironmentException e) {
            throw new ComposeIsolation(leftOut.rest()).hasClosedNetwork()
                    ? new EnvironmentException(e.getMessage() + CLOSED, e)
                    : e;
        } finally {
            waits.end();
            new DockerCleanup(engine).removeOwn(run);
            try {
                Runtime.getRuntime().removeShutdownHook(cleanup);
            } catch (IllegalStateException terminating) {
                // The hook is already running.
            }
        }
    }

    /** Compose gives up at the first failure, so repeats the start without the services that have caused it. */
    private void startServices() {
        while (true) {
            waits.begin("waiting for Compose to start the services", START_TIMEOUT);
            Optional<String> error = compose.run(isolated(), START_TIMEOUT, Action.UP, List.of());
            if (error.isEmpty()) {
                return;
            }
            ComposeModel model = leftOut.rest();
            ObjectNode project = isolated();
            model.services().forEach(service -> leaveOutIfBlocked(model, project, service, error.get()));
            selection.requireExpected();
            List<String> failed =
                    model.services().stream().filter(leftOut::contains).toList();
            if (failed.isEmpty()) {
                throw compose.cannotStart(error.get());
            }
            failed.stream()
                    .flatMap(service -> compose.containers(service).stream())
                    .forEach(new OwnedResources(client)::removeOwnContainer);
        }
    }

    /**
     * Leaves out a service that cannot start, or those that wait for it in vain. A service with a broken health check
     * stays, because it may be a node.
     */
    private void leaveOutIfBlocked(ComposeModel model, ObjectNode project, String service, String error) {
        List<String> containers = compose.containers(service);
        if (containers.isEmpty() && model.replicas(service) > 0) {
            compose.run(project, START_TIMEOUT, Action.CREATE, List.of(service))
                    .ifPresent(reason -> leftOut.addFailed(service, "cannot be created (" + reason + ")", ""));
        }
        boolean timedOut = error.equals(ComposeCommand.timeoutError(START_TIMEOUT));
        for (String container : containers) {
            InspectContainerResponse details =
                    client.inspectContainerCmd(container).exec();
            ContainerState state = details.getState();
            String health = state.getHealth() == null ? "" : state.getHealth().getStatus();
            boolean blamed = error.contains(details.getName().substring(1) + " ")
                    || (timedOut && Boolean.TRUE.equals(state.getRunning()));
            String log = ContainerLogs.cause(client, container);
            leaveOutIfFailed(service, container, blamed);
            if (blamed && !"healthy".equals(health)) {
                model.waitingFor(service, "service_healthy")
                        .forEach(waiting -> leftOut.addFailed(
                                waiting, "waits for " + service + ", which does not become healthy", log));
            }
            if (blamed || error.contains("\"" + service + "\"")) {
                model.waitingFor(service, "service_completed_successfully")
                        .forEach(waiting ->
                                leftOut.addFailed(waiting, "waits for " + service + ", which does not complete", log));
            }
        }
    }

    /** Leaves out a service that has failed for good or, with {@code evenIfRestarting}, awaits its next restart. */
    private void leaveOutIfFailed(String service, String container, boolean evenIfRestarting) {
        ContainerState state = client.inspectContainerCmd(container).exec().getState();
        String error = Objects.requireNonNullElse(state.getError(), "").strip();
        if (!error.isEmpty()) {
            leftOut.addFailed(service, "cannot start (" + error + ")", "");
        } else if (("exited".equals(state.getStatus()) || (evenIfRestarting && "restarting".equals(state.getStatus())))
                && !Objects.equals(state.getExitCodeLong(), 0L)) {
            leftOut.addFailed(
                    service, "exits with status " + state.getExitCodeLong(), ContainerLogs.cause(client, container));
        }
    }

    /** Returns the containers that can be nodes or the targets of faults. */
    private Map<Replica, String> containers() {
        ComposeModel model = leftOut.rest();
        Map<Replica, String> containers = new LinkedHashMap<>();
        for (String service :
                model.services().stream().filter(model::canBeTarget).toList()) {
            List<String> ids = compose.containers(service);
            for (int i = 0; i < ids.size(); i++) {
                containers.put(new Replica(service, i + 1), ids.get(i));
            }
        }
        return containers;
    }

    private List<TrialStartResult> awaitServers(ContainerObserver observer, Map<Replica, String> containers) {
        Deadline deadline = Deadline.after(SERVE_TIMEOUT);
        Deadline quiet = Deadline.after(QUIET_TIME);
        CrashLoops loops = new CrashLoops();
        Deadline last = Deadline.after(SERVE_TIMEOUT.plus(StartScript.TIMEOUT));
        TrialStartWaits.Wait wait = waits.begin("waiting for the servers", SERVE_TIMEOUT);
        Set<Replica> unfinished = Set.copyOf(observer.unfinishedScripts());
        List<TrialStartResult> seen = observer.observe();
        while (observer.startingScripts().isEmpty()
                ? !selection.isSettled(seen) && !deadline.passed()
                : !last.passed()) {
            leaveOutCrashed(seen, containers, loops);
            Map<Replica, Deadline> scripts = observer.startingScripts();
            List<Replica> awaited = selection.awaited(seen);
            wait.sample(ids(awaited, containers));
            List<TrialStartResult> expected = seen.stream()
                    .filter(it -> selection.isExpected(it.service()))
                    .toList();
            List<TrialStartResult> silent = expected.stream()
                    .filter(it -> it.running() && it.identity().isEmpty() && !leftOut.contains(it.service()))
                    .toList();
            boolean incomplete = selection.lacksMembers(seen);
            if (incomplete && silent.isEmpty() && expected.stream().anyMatch(it -> leftOut.contains(it.service()))) {
                break;
            }
            boolean slow =
                    incomplete && silent.stream().anyMatch(it -> it.listening().isEmpty());
            boolean optional =
                    selection.hasCandidates(seen) && selection.starting(seen).isEmpty() && !slow && scripts.isEmpty();
            if (optional && quiet.passed()) {
                break;
            }
            if (scripts.isEmpty()) {
                wait.describe(
                        "waiting for " + names(awaited) + " to serve as members of a cluster",
                        (optional ? quiet : deadline).remaining());
            } else {
                wait.describe(
                        "waiting for the start script of " + names(scripts.keySet()) + " to reach its real server",
                        scripts.values().stream()
                                .map(Deadline::remaining)
                                .max(Comparator.naturalOrder())
                                .orElseThrow());
            }
            pause();
            List<TrialStartResult> next = observer.observe();
            if (!next.equals(seen)) {
                quiet = Deadline.after(QUIET_TIME);
            }
            seen = next;
        }
        if (!selection.isSettled(seen)) {
            wait.giveUp(ids(selection.awaited(seen), containers));
        }
        wait.giveUp(ids(
                observer.unfinishedScripts().stream()
                        .filter(replica -> !unfinished.contains(replica))
                        .toList(),
                containers));
        return observer.observe(); // asking a proxy makes it connect
    }

    private static List<String> ids(List<Replica> replicas, Map<Replica, String> containers) {
        return replicas.stream().map(containers::get).toList();
    }

    private static String names(Collection<Replica> replicas) {
        return replicas.stream().map(Replica::service).distinct().collect(Collectors.joining(", "));
    }

    /** Leaves out the expected nodes that have exited or keep doing so, and throws if too few remain. */
    private void leaveOutCrashed(List<TrialStartResult> seen, Map<Replica, String> containers, CrashLoops loops) {
        ComposeModel model = leftOut.rest();
        // A job that uses the nodes waits for them, so they cannot be waiting for it.
        List<TrialStartResult> mayStart = seen.stream()
                .filter(it -> selection.isExpected(it.service())
                        || model.withDependencies(List.of(it.service())).stream()
                                .noneMatch(selection::isExpected))
                .toList();
        for (TrialStartResult it :
                loops.update(mayStart, replica -> inspect(containers, replica).getRestartCount())) {
            if (selection.isExpected(it.service())) {
                leaveOutIfFailed(it.service(), Objects.requireNonNull(containers.get(it.replica())), true);
            }
        }
        selection.requireExpected();
    }

    private InspectContainerResponse inspect(Map<Replica, String> containers, Replica replica) {
        return client.inspectContainerCmd(Objects.requireNonNull(containers.get(replica)))
                .exec();
    }

    /** Waits for the servers, and then for the jobs. Those may have changed who is admitted, so asks again after them. */
    private List<TrialStartResult> awaitCluster(ContainerObserver observer, Map<Replica, String> containers) {
        List<TrialStartResult> seen = awaitServers(observer, containers);
        boolean refused = seen.stream().anyMatch(it -> it.refusal().isPresent());
        if (!selection.hasCandidates(seen) || (selection.lacksMembers(seen) && !refused)) {
            return seen;
        }
        seen = awaitJobs(observer);
        if (selection.jobs.isEmpty()) {
            return seen;
        }
        observer.forgetAnswers();
        return awaitServers(observer, containers);
    }

    /**
     * Waits for the services that may yet exit, and records those that are done as jobs. Returns the last observation.
     *
     * @throws EnvironmentException if a service that uses the nodes has failed
     */
    private List<TrialStartResult> awaitJobs(ContainerObserver observer) {
        ComposeModel model = leftOut.rest();
        SetUp setUp = new SetUp(client, model, compose, selection::mayConfigure);
        Deadline undeclared = Deadline.after(SetUp.TRIAL_TIMEOUT);
        Deadline declared = Deadline.after(SetUp.TIMEOUT);
        TrialStartWaits.Wait wait = waits.begin("waiting for the set-up services", SetUp.TRIAL_TIMEOUT);
        List<TrialStartResult> seen;
        while (true) {
            List<TrialStartResult> now = observer.observe();
            seen = now;
            List<String> running = model.services().stream()
                    .filter(service -> selection.mayBeJob(service) && !listens(service, now))
                    .filter(service -> setUp.progress(service) == SetUp.Progress.RUNNING)
                    .toList();
            List<String> ids = running.stream()
                    .flatMap(service -> compose.containers(service).stream())
                    .toList();
            Deadline deadline = running.stream().anyMatch(selection::isDeclaredJob) ? declared : undeclared;
            if (running.isEmpty() || deadline.passed()) {
                wait.giveUp(ids);
                break;
            }
            wait.describe(
                    "waiting to see whether " + String.join(", ", running) + " will finish", deadline.remaining());
            wait.sample(ids);
            pause();
        }
        for (String service : model.services()) {
            if (setUp.progress(service) == SetUp.Progress.DONE) {
                selection.jobs.add(service);
            } else if (selection.mayBeJob(service)
                    && !selection.isExpected(service)
                    && selection.usesNodes(service, seen)
                    && setUp.hasFailed(service)) {
                throw setUp.failure(service);
            }
        }
        return seen;
    }

    private static void pause() {
        if (!Polling.sleep(POLL_INTERVAL)) {
            throw new EnvironmentException("the trial start was interrupted");
        }
    }

    private static boolean listens(String service, List<TrialStartResult> seen) {
        return seen.stream()
                .anyMatch(it -> it.service().equals(service) && !it.listening().isEmpty());
    }

    private TrialStartResult withData(TrialStartResult container, Map<Replica, String> ids) {
        if (selection.clientPort(container).isEmpty()) {
            return container;
        }
        String id = Objects.requireNonNull(ids.get(container.replica()));
        TrialStartWaits.Wait wait = waits.begin("waiting for " + container.service() + " to store data", DATA_TIMEOUT);
        DataFinder data = Polling.until(
                found -> found.likeliest().isPresent(),
                () -> {
                    wait.sample(List.of(id));
                    return DataFinder.inspect(client, id);
                },
                POLL_INTERVAL,
                DATA_TIMEOUT);
        if (data.likeliest().isEmpty()) {
            wait.giveUp(List.of(id));
        }
        return container.withData(data);
    }
}
