package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.api.ApiSchema.Field;
import io.schism.lockstep.spi.api.ApiSchema.Method;
import io.schism.lockstep.spi.api.ApiServers;
import io.schism.lockstep.spi.api.SteppedApi;
import io.schism.lockstep.spi.engine.cluster.ApiCalls.Reply;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.ApiCall;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.node.JsonNodeFactory;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * Calls a few services of the server's own API. Between the calls it disrupts the cluster, and then reads the state
 * back from every member. It also calls every method where the server should turn it away. It expects no response:
 * those are compared with the reference's. Each step delivers all messages, so it applies to both builds. Single-use.
 */
public final class ApiProgram extends SequentialScript {
    /** The first step of every program, by which its prefixes are recognized. */
    public static final ScheduleStep START = ScheduleStep.of(StepKind.QUIESCE);

    private static final int CALLS = 90;
    private static final int FURTHER_CALLS = 40;

    /** They outlast timers of seconds, minutes and an hour. */
    static final List<ScheduleStep> JUMPS = Stream.of("3", "10", "70", "400", "400", "4000")
            .map(ScheduleStep.of(StepKind.JUMP)::with)
            .toList();

    private final ApiMethods methods;
    private final ApiMemory memory;
    private final SchemaRequests requests;
    private final Optional<ApiServers.Authentication> authentication;
    private final Consumer<Boolean> outcomes;
    private final boolean staysAlone;
    private final List<List<Method>> focus = new ArrayList<>();
    private final List<ApiCall> drawnCalls = new ArrayList<>();
    private final Set<String> calledServices = new TreeSet<>();

    /** The methods whose latest call has failed. */
    private final Set<Method> failing = new HashSet<>();

    /** The services that have turned the ordinary user away, and have not served it since. */
    private final Set<String> restricted = new HashSet<>();

    /** The calls that switch off what earlier ones have switched on. */
    private final Deque<ApiCall> reversals = new ArrayDeque<>();

    private final double asUser = dice.oneOf(0, 0.5, 0.8);
    private final double disruptions = dice.oneOf(0.02, 0.04, 0.07);
    private Optional<Node> isolated = Optional.empty();
    private int seenReplies;

    /**
     * Creates a program for the API that {@code described} has, which is the reference if there is one.
     *
     * @param outcomes receives whether each drawn call that has had a reply has succeeded
     */
    public ApiProgram(ChoicePlayer player, RandomGenerator random, ApiServers described, Consumer<Boolean> outcomes) {
        super(player, random);
        this.outcomes = outcomes;
        methods = new ApiMethods(described.api());
        authentication = described.authentication();
        staysAlone = cluster.shape().settings().keySet().stream()
                .map(described::fitOf)
                .anyMatch(ApiServers.Fit.LONE_PROGRAM::equals);
        memory = new ApiMemory(
                methods,
                authentication.map(ApiServers.Authentication::administrator).orElse(""));
        requests = new SchemaRequests(
                methods,
                memory,
                random,
                cluster.shape().voters(),
                described.description().getOrDefault("version", ""));
    }

    /** Returns whether steps are those of a program, or its first ones. */
    public static boolean recognizes(List<ScheduleStep> steps) {
        return steps.stream().anyMatch(step -> step.kind() == StepKind.CALL || step.equals(START));
    }

    /** Takes the first steps of a program, and continues it. */
    public void play(List<ScheduleStep> prefix) throws IOException {
        for (ScheduleStep step : prefix) {
            apply(step);
        }
        boolean fresh = calledServices.isEmpty();
        chooseServices();
        if (fresh && authentication.isPresent() && dice.chance(0.5)) {
            for (String call : authentication.get().calls()) {
                apply(ScheduleStep.of(StepKind.CALL, ClusterShape.node(1)).with(call));
            }
        }
        // Until the first call, settling would check progress, which a drawn setting such as a quota may rule out.
        call();
        if (!fresh) {
            settle();
        }
        while (drawnCalls.size() < (fresh ? CALLS : FURTHER_CALLS) && !cluster.ended()) {
            next();
        }
        if (ordinaryUser().isPresent()) {
            sweep(
                    dice.anyOf(cluster.runningOrAll()).name(),
                    SteppedApi.NO_TOKEN,
                    SteppedApi.BAD_TOKEN,
                    ordinaryUser().get());
        }
        // The timers that the calls have set fire, and their effects must survive a restart.
        if (!cluster.ended()) {
            jump();
            restart();
            readBack();
            loseQuorum();
        }
    }

    /** Comes last, because calls that time out together may do so in any order, which ends a comparison. */
    private void loseQuorum() throws IOException {
        if (cluster.running().size() > 1 && dice.chance(0.5)) {
            Node last = dice.anyNode(0.5, SteppedNode::leads).name();
            for (SteppedNode node : cluster.running()) {
                if (!node.name().equals(last)) {
                    apply(ScheduleStep.of(StepKind.STOP, node.name()));
                }
            }
            sweep(last);
            for (Method method : methods.callable()) {
                if (dice.chance(0.3)) {
                    apply(ScheduleStep.of(StepKind.HANG_UP, last).with(method.name()));
                }
            }
            jump();
        }
    }

    /** Calls every method once, in any order, as one of the users or else as the administrator. */
    private void sweep(Node node, String... users) throws IOException {
        List<Method> all = new ArrayList<>(methods.callable());
        // Once the administrator has tried to enable authentication, each call waits for a login.
        all.removeIf(method -> users.length == 0 && method.name().endsWith("Enable"));
        Collections.shuffle(all, dice.random());
        Set<String> studied = Set.copyOf(calledServices);
        for (Method method : all) {
            String user = users.length == 0 ? "" : dice.anyOf(List.of(users));
            apply(new ApiCall(method.name(), user, requests.draw(method, cluster.length(), false)).at(node));
        }
        calledServices.retainAll(studied);
    }

    private Optional<String> ordinaryUser() {
        return authentication
                .map(ApiServers.Authentication::user)
                .filter(name -> memory.values("user").contains(JsonNodeFactory.instance.stringNode(name)));
    }

    /** Every program puts keys, which gives the other methods something to work on. */
    private void chooseServices() {
        List<String> all =
                methods.callable().stream().map(ApiMethods::service).distinct().toList();
        List<String> chosen = new ArrayList<>(calledServices.isEmpty() ? List.of() : calledServices);
        for (Method method : methods.callable()) {
            if (method.name().endsWith("/Put")) {
                chosen.add(ApiMethods.service(method));
                focus.add(List.of(method));
            }
        }
        for (int i = calledServices.isEmpty() ? 2 + dice.random().nextInt(2) : 1; i > 0; i--) {
            // Large services get more programs.
            chosen.add(dice.chance(0.6) ? dice.anyOf(all) : ApiMethods.service(dice.anyOf(methods.callable())));
        }
        for (String service : chosen) {
            focus.add(methods.callable().stream()
                    .filter(method -> ApiMethods.service(method).equals(service))
                    .toList());
        }
    }

    private void next() throws IOException {
        if (dice.chance(disruptions)) {
            disrupt();
        } else if (dice.chance(0.03)) {
            apply(ScheduleStep.of(StepKind.QUIESCE));
        } else {
            call();
        }
    }

    private Method drawMethod() {
        Method method = requests.firstNeededFor(dice.anyOf(dice.anyOf(focus)));
        // Programs build more than they remove, and reads follow each disruption anyway.
        boolean minor = failing.contains(method) || ApiMethods.removes(method) || ApiMethods.reads(method);
        return minor && dice.chance(failing.contains(method) ? 0.8 : 0.4) ? drawMethod() : method;
    }

    private void call() throws IOException {
        // Clients repeat requests, also after the thing that they name has gone.
        Optional<ApiCall> repeated =
                !drawnCalls.isEmpty() && dice.chance(0.06) ? Optional.of(dice.anyOf(drawnCalls)) : Optional.empty();
        Method method =
                repeated.map(ApiCall::method).flatMap(methods.schema()::method).orElseGet(this::drawMethod);
        // Calls on one stream meet only at one node.
        Node node = method.streamsRequests() && dice.chance(0.7)
                ? cluster.runningOrAll().getLast().name()
                : dice.anyNode(0.4, SteppedNode::leads).name();
        if (isolated.equals(Optional.of(node)) && dice.chance(0.9)) {
            node = dice.anyNode(1, SteppedNode::leads).name();
        }
        if (method.streamsResponses() && dice.chance(0.05)) {
            apply(ScheduleStep.of(StepKind.HANG_UP, node).with(method.name()));
        }
        String user = ordinaryUser()
                .filter(name -> dice.chance(restricted.contains(ApiMethods.service(method)) ? asUser / 6 : asUser))
                .orElse("");
        ObjectNode request = repeated.map(ApiCall::request)
                .orElseGet(() -> requests.draw(method, cluster.length(), failing.contains(method)));
        ApiCall call = new ApiCall(method.name(), user, request);
        drawnCalls.add(call);
        Optional<Boolean> outcome = apply(call.at(node));
        outcome.ifPresent(outcomes);
        if (!reversals.isEmpty() && dice.chance(outcome.orElse(true) ? 0.05 : 0.5)) {
            if (dice.chance(0.3)) {
                sweep(node);
            }
            apply(reversals.remove().at(node));
        }
    }

    /** Applies a step and learns from it. For a call that has had a reply, returns whether it succeeded. */
    private Optional<Boolean> apply(ScheduleStep step) throws IOException {
        take(step);
        Optional<ApiCall> sent = step.kind() == StepKind.CALL ? Optional.of(ApiCall.of(step)) : Optional.empty();
        sent.flatMap(call -> methods.schema().method(call.method()))
                .ifPresent(method -> calledServices.add(ApiMethods.service(method)));
        List<Reply> replies = cluster.replies();
        Optional<Boolean> outcome = Optional.empty();
        // The reply to this call follows those to earlier ones.
        for (int i = replies.size() - 1; i >= seenReplies; i--) {
            Reply reply = replies.get(i);
            Method method = methods.schema().method(reply.method()).orElseThrow();
            boolean ok = reply.status().isEmpty() || reply.status().equals("OK");
            if (outcome.isEmpty()
                    && sent.filter(call -> call.method().equals(reply.method())).isPresent()
                    && step.nodes().contains(reply.node())) {
                outcome = Optional.of(ok);
                learn(method, sent.orElseThrow(), reply, ok);
            } else if (ok) {
                memory.succeeded(method, JsonNodeFactory.instance.objectNode(), reply.message());
            }
        }
        seenReplies = replies.size();
        return outcome;
    }

    private void learn(Method method, ApiCall call, Reply reply, boolean ok) {
        if (!ok) {
            failing.add(method);
            if (reply.status().equals("NOT_FOUND")) {
                memory.missed(method, call.request());
            } else if (reply.status().equals("PERMISSION_DENIED")) {
                restricted.add(ApiMethods.service(method));
            }
            return;
        }
        failing.remove(method);
        if (!call.user().isEmpty()) {
            restricted.remove(ApiMethods.service(method));
        }
        memory.succeeded(method, call.request(), reply.message());
        for (Field field : methods.schema().fields(method.request())) {
            String opposite = "DE" + call.request().path(field.name()).asString("");
            if (field.constants().contains(opposite)) {
                reversals.add(
                        new ApiCall(method.name(), "", call.request().deepCopy().put(field.name(), opposite)));
            }
        }
    }

    private void disrupt() throws IOException {
        SteppedNode follower = dice.anyNode(1, node -> !node.leads());
        switch (dice.random().nextInt(cluster.running().size() < LockStepScenario.MIN_VOTERS ? 4 : 8)) {
            case 0, 1 -> jump();
            case 2, 4 -> restart();
            case 3 -> grow();
            case 5 -> {
                for (SteppedNode node : cluster.running()) {
                    if (!node.leads()) {
                        apply(ScheduleStep.of(node.equals(follower) ? StepKind.TIMEOUT : StepKind.WAIT, node.name()));
                    }
                }
                apply(ScheduleStep.of(StepKind.QUIESCE));
            }
            default -> leaveBehind(follower.name());
        }
        readBack();
    }

    /** A timer that is set again after it fires needs several jumps. */
    private void jump() throws IOException {
        do {
            apply(dice.anyOf(JUMPS));
            apply(ScheduleStep.of(StepKind.QUIESCE));
        } while (dice.chance(0.6));
    }

    private void restart() throws IOException {
        for (SteppedNode node : dice.chance(0.2) ? cluster.running() : List.of(dice.anyOf(cluster.runningOrAll()))) {
            apply(ScheduleStep.of(dice.chance(0.5) ? StepKind.CRASH : StepKind.RESTART, node.name()));
        }
    }

    /** Adds a learner, which gets every call and is then promoted. */
    private void grow() throws IOException {
        if (staysAlone || cluster.nodeCount() > cluster.shape().size()) {
            return;
        }
        Node learner = ClusterShape.node(cluster.nodeCount() + 1);
        apply(ScheduleStep.of(
                StepKind.ADD_LEARNER, dice.anyOf(cluster.runningOrAll()).name(), learner));
        apply(ScheduleStep.of(StepKind.QUIESCE));
        apply(ScheduleStep.of(StepKind.SETTLE));
        sweep(learner);
        apply(ScheduleStep.of(
                StepKind.PROMOTE,
                dice.anyNode(1, node -> !node.name().equals(learner)).name(),
                learner));
        apply(ScheduleStep.of(StepKind.QUIESCE));
    }

    /** Lets a member miss some calls, after which it needs a snapshot if those are frequent. */
    private void leaveBehind(Node follower) throws IOException {
        for (SteppedNode peer : cluster.running()) {
            if (!peer.name().equals(follower)) {
                apply(ScheduleStep.of(StepKind.CUT, peer.name(), follower));
            }
        }
        isolated = Optional.of(follower);
        for (int i = 8 + dice.random().nextInt(12); i > 0 && !cluster.ended(); i--) {
            call();
        }
        isolated = Optional.empty();
    }

    private void readBack() throws IOException {
        apply(ScheduleStep.of(StepKind.SETTLE));
        for (Method method : methods.callable()) {
            if (ApiMethods.reads(method) && calledServices.contains(ApiMethods.service(method))) {
                for (ObjectNode request : requests.survey(method)) {
                    for (SteppedNode node : cluster.running()) {
                        apply(new ApiCall(method.name(), "", request).at(node.name()));
                    }
                }
            }
        }
    }
}
