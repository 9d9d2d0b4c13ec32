package io.schism.lockstep.spi.engine.cluster;

import io.schism.api.spi.application.ApplicationCall;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.LockStep.Response;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The requests of an episode. Writes and linearizable reads form a {@code list-append} history on one key, in which
 * each has a process of its own. Not thread-safe.
 */
public final class SteppedClients {
    private static final String KEY = "list";

    /** Matches what the name of a request has beyond its kind: its article, its nodes and its numbers. */
    private static final Pattern PARTICULARS = Pattern.compile("^the (request )?(?!to )|( (of|to|by))? n?\\d+");

    private final EpisodeLog log;
    private final List<Operation> operations = new ArrayList<>();
    private final List<Invocation> sent = new ArrayList<>();
    private final List<Invocation> open = new ArrayList<>();
    private final Set<Node> added = new HashSet<>();
    private final Map<Long, Long> elementsByCall = new HashMap<>();
    private final Map<Invocation, Response> arrived = new TreeMap<>(Comparator.comparingInt(call -> call.process));
    private final List<FailedRequest> failed = new ArrayList<>();
    private int invocations;
    private long elements;

    /** The read that returned the longest list so far. */
    private @Nullable Invocation longest;

    private Optional<Evidence> divergence = Optional.empty();
    private int comparisons;

    /** A request, and its response once it has one. */
    public static final class Invocation {
        private final int process;
        private final Node node;
        private final Request request;

        /** What is sent in place of a write or read of the list. {@link ApplicationClients} records it. */
        private Optional<ApplicationCall> applicationCall = Optional.empty();

        private Optional<Response> response = Optional.empty();

        /** The term that the node led at the invocation, otherwise -1. */
        private long ledTerm = -1;

        /** The nodes whose addition had succeeded before the invocation. */
        private Set<Node> addedBefore = Set.of();

        /** Whether the node has asked another for a read index since the invocation. */
        private boolean forwarded;

        /** See {@link ScheduleStep#callId}. */
        private long callId;

        /** All attempts at its request, in order. They share this list. */
        private final List<Invocation> attempts;

        private final long asked;

        private Invocation(int process, Node node, Request request, List<Invocation> attempts, long asked) {
            this.asked = asked;
            this.attempts = attempts;
            attempts.add(this);
            this.process = process;
            this.node = node;
            this.request = request;
        }

        public Node node() {
            return node;
        }

        public Request request() {
            return request;
        }

        public Optional<Response> response() {
            return response;
        }

        public long ledTerm() {
            return ledTerm;
        }

        public Set<Node> addedBefore() {
            return addedBefore;
        }

        Optional<ApplicationCall> applicationCall() {
            return applicationCall;
        }

        int process() {
            return process;
        }

        long callId() {
            return callId;
        }

        List<Invocation> attempts() {
            return attempts;
        }

        /** Returns the process of its operation in the history, which is that of the first attempt. */
        int operation() {
            return attempts.get(0).process;
        }

        Optional<Node> removedMember() {
            if (request instanceof Request.Replace replace) {
                return Optional.of(replace.member());
            }
            return request instanceof Request.Remove remove ? Optional.of(remove.member()) : Optional.empty();
        }

        public boolean succeeded() {
            return response.isPresent() && response.get().error().isEmpty();
        }

        public List<Long> elements() {
            return response.map(Response::elements).orElse(List.of());
        }

        public String describe() {
            return applicationCall.map(call -> call.request().describe()).orElseGet(() -> name(request));
        }

        private boolean isLinearizableRead() {
            return request instanceof Request.Read read && !read.local();
        }
    }

    /** An error with which a node that was not impaired has responded to a request other than an application's. */
    public record FailedRequest(Invocation call, String error) {}

    SteppedClients(EpisodeLog log) {
        this.log = log;
    }

    /** Returns a view of all requests, oldest first. */
    public List<Invocation> invocations() {
        return Collections.unmodifiableList(sent);
    }

    public List<FailedRequest> failed() {
        return Collections.unmodifiableList(failed);
    }

    /** Returns the element that each call ID appends. */
    public Map<Long, Long> elementsByCall() {
        return Collections.unmodifiableMap(elementsByCall);
    }

    /** Returns the first two reads that disagreed on the order of writes. */
    public Optional<Evidence> divergence() {
        return divergence;
    }

    /** Returns how many reads were compared for {@link #divergence}. */
    public int comparisons() {
        return comparisons;
    }

    /** Returns the append of the next number, which is used up only by {@link #invoke}. */
    public Request.Append nextAppend(boolean large) {
        return new Request.Append(elements + 1, large);
    }

    public long openAt(Node node) {
        return open.stream().filter(call -> call.node.equals(node)).count();
    }

    Invocation invoke(Node node, Request request, Optional<ApplicationCall> applicationCall) {
        Invocation call = new Invocation(invocations++, node, request, new ArrayList<>(), log.time());
        open.add(call);
        call.addedBefore = Set.copyOf(added);
        call.applicationCall = applicationCall;
        if (applicationCall.isPresent()) {
            return call;
        }
        if (request instanceof Request.Append append) {
            elements = append.element();
        }
        record(call, Operation.Type.INVOKE, null);
        if (call.isLinearizableRead()) {
            traceOwnRead(call, MessageType.READ_INDEX);
        }
        return call;
    }

    /** Returns another attempt at a write, whose operation is open again unless it has succeeded. */
    Invocation retry(Node node, Invocation first) {
        Invocation call = new Invocation(invocations++, node, first.request, first.attempts, log.time());
        call.applicationCall = first.applicationCall;
        open.add(call);
        operations.removeIf(
                operation -> operation.process() == first.process && operation.type() == Operation.Type.INFO);
        return call;
    }

    /** Gives an attempt the call ID under which servers recognize its write. */
    void identify(Invocation attempt, long callId) {
        attempt.callId = callId;
        if (attempt.request instanceof Request.Append append) {
            elementsByCall.put(callId, append.element());
        }
    }

    /** Notes that a request is on its way to a node, and returns what keeps its response until {@link #flush}. */
    Consumer<Response> sending(Invocation call, SteppedNode receiver) {
        call.ledTerm = receiver.leads() ? receiver.state().term() : -1;
        sent.add(call);
        return response -> arrived.put(call, response);
    }

    /** Records the responses that have arrived, in the order of their requests. */
    void flush(Predicate<Node> impaired) {
        arrived.forEach((call, response) -> {
            if (call.applicationCall.isEmpty() && !impaired.test(call.node)) {
                response.error().ifPresent(error -> failed.add(new FailedRequest(call, error)));
            }
            complete(call, response);
        });
        arrived.clear();
    }

    void askedForReadIndex(Node node) {
        open.stream().filter(call -> call.node.equals(node)).forEach(call -> call.forwarded = true);
    }

    void complete(Invocation call, Response response) {
        open.remove(call);
        call.response = Optional.of(response);
        if (call.applicationCall.isPresent()) {
            return;
        }
        log.received(
                call.asked,
                PARTICULARS.matcher(name(call.request)).replaceAll(""),
                call.succeeded() ? "OK" : "an error",
                call.request instanceof Request.Read && call.succeeded() ? "{\"list\":" + call.elements() + "}" : "{}");
        if (!call.succeeded()) {
            log.reacted(name(call.request) + " returns an error");
            record(
                    call,
                    call.request instanceof Request.Read ? Operation.Type.FAIL : Operation.Type.INFO,
                    response.error().orElse(""));
            return;
        }
        record(call, Operation.Type.OK, null);
        if (call.request instanceof Request.Add add) {
            added.add(add.member());
        } else if (call.request instanceof Request.Replace replace) {
            added.add(replace.replacement());
        }
        if (call.request instanceof Request.Read) {
            log.reacted(name(call.request) + " returns " + call.elements());
            compare(call);
        } else {
            log.reacted(name(call.request) + " succeeds");
            log.milestone(call.node + " acknowledged " + name(call.request));
        }
        if (call.isLinearizableRead() && !call.forwarded) {
            traceOwnRead(call, MessageType.READ_INDEX_RESPONSE);
        }
    }

    /** Ends the open requests of a node that has stopped. */
    void abandon(Node node) {
        for (Invocation call : List.copyOf(open)) {
            if (call.node.equals(node)) {
                complete(call, new Response(Optional.of("connection closed"), List.of()));
            }
        }
    }

    public static String name(Request request) {
        return switch (request) {
            case Request.Append append -> "write " + append.element();
            case Request.Read read -> read.local() ? "local read" : "read";
            case Request.Add add -> "the addition of " + add.member();
            case Request.Promote promote -> "the promotion of " + promote.member();
            case Request.Remove remove -> "the removal of " + remove.member();
            case Request.Replace replace -> "the replacement of " + replace.member() + " by " + replace.replacement();
            case Request.Compact _ -> "the compaction";
            case Request.Prefer prefer -> "the change of the priority of " + prefer.member();
            case Request.StepDown _ -> "the request to step down";
            case Request.ShutDown _ -> "the shutdown";
            case Request.Maintain maintain -> "the request " + maintain.operation();
            case Request.Transfer transfer -> "the transfer to " + transfer.member();
        };
    }

    /** A leader serves its own clients without a message, so the trace gets one from the node to itself. */
    private void traceOwnRead(Invocation call, MessageType type) {
        if (!log.traces(type)) {
            return;
        }
        String node = call.node.name();
        log.traced(new RaftEvent.Sent(
                log.now(), RaftMessage.of(type, node, node, 0).withRequest(call.process + 1L), 0));
    }

    private void record(Invocation call, Operation.Type type, @Nullable String error) {
        boolean firstSuccess = call.succeeded()
                && call.attempts.stream().filter(Invocation::succeeded).count() == 1;
        if (call.attempts.size() > 1 && !firstSuccess) {
            return;
        }
        List<@Nullable Object> access;
        if (call.request instanceof Request.Append append) {
            access = Arrays.asList("append", KEY, append.element());
        } else if (call.isLinearizableRead()) {
            access = Arrays.asList("r", KEY, call.succeeded() ? call.elements() : null);
        } else {
            return;
        }
        operations.add(new Operation(
                operations.size(),
                log.now(),
                call.operation(),
                type,
                "txn",
                null,
                List.of(access),
                error,
                call.node.name()));
    }

    /** However stale a node is, its list must be a prefix of every longer one. */
    private void compare(Invocation read) {
        Invocation other = longest;
        if (other == null || read.elements().size() > other.elements().size()) {
            longest = read;
        }
        if (other == null) {
            return;
        }
        comparisons++;
        int common = Math.min(read.elements().size(), other.elements().size());
        if (divergence.isEmpty()
                && !read.elements().subList(0, common).equals(other.elements().subList(0, common))) {
            String message = "Replicas diverged: %s returned the writes %s, but %s had returned %s."
                    .formatted(read.node, read.elements(), other.node, other.elements());
            divergence =
                    Optional.of(new Evidence(Anomaly.REPLICAS_DIVERGED, message, message, List.of(), Map.of(), null)
                            .withNodes(List.of(read.node.name(), other.node.name()))
                            .withTime(log.now()));
        }
    }

    public History history() {
        return numbered(operations);
    }

    /** Returns a history of operations from which retries may have removed some. */
    public static History numbered(List<Operation> operations) {
        return History.of(IntStream.range(0, operations.size())
                .mapToObj(i -> operations.get(i).withIndex(i))
                .toList());
    }

    /** Returns the request that a step sends. */
    public Request request(ScheduleStep step) {
        StepKind kind = step.kind();
        Node last = step.nodes().getLast();
        return switch (kind) {
            case WRITE, WRITE_LARGE -> nextAppend(kind == StepKind.WRITE_LARGE);
            case READ, READ_LOCAL -> new Request.Read(kind == StepKind.READ_LOCAL);
            case TRANSFER -> new Request.Transfer(last);
            case ADD_VOTER, ADD_LEARNER -> new Request.Add(last, kind == StepKind.ADD_LEARNER);
            case PROMOTE -> new Request.Promote(last);
            case REMOVE -> new Request.Remove(last);
            case REPLACE -> new Request.Replace(step.nodes().get(1), last);
            case PREFER -> new Request.Prefer(last);
            case STEP_DOWN -> new Request.StepDown();
            case COMPACT -> new Request.Compact();
            case MAINTAIN -> new Request.Maintain(step.argument());
            default -> throw new IllegalArgumentException(step + " is no request");
        };
    }
}
