package io.schism.api.application;

import io.schism.api.application.CaseStep.Kind;
import io.schism.api.application.ReferenceLog.Exchange;
import io.schism.api.cluster.NotAppliedException;
import io.schism.checkers.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Turns the steps of a case into a log on a leader. With a reference, which only applies that log, it compares the two
 * after every entry. Without one, the leader stands in for it, and its state is read only where a follower needs it.
 * Not thread-safe.
 */
final class LeaderRun {
    static final int NODE = 1;

    private final Application<?> application;
    private final Instance<?> leader;
    private final Optional<Instance<?>> reference;
    private final PathChecker checker;
    private final ReferenceLog log = new ReferenceLog();
    private final List<CaseStep> successful = new ArrayList<>();
    private long term;
    private Optional<String> description = Optional.empty();

    /** The index at which a snapshot was requested that has not been copied yet. */
    private OptionalLong snapshotting = OptionalLong.empty();

    LeaderRun(Application<?> application, Instance<?> leader, Optional<Instance<?>> reference, PathChecker checker) {
        this.application = application;
        this.leader = leader;
        this.reference = reference;
        this.checker = checker;
        reference.ifPresent(instance -> log.add(instance.state()));
        beginTerm();
    }

    /** Returns the commands that have succeeded, with their choices. */
    List<CaseStep> successful() {
        return successful;
    }

    /**
     * Commits a set-up command.
     *
     * @throws UsageException unless it succeeds
     */
    void setUp(ApplicationRequest command) {
        Optional<String> rejection = propose(command);
        if (rejection.isPresent()) {
            throw new UsageException(
                    "the set-up command " + command.describe() + " " + rejection.get() + "; fix it in the test");
        }
        log.add(new ReferenceLog.Played(Kind.COMMAND, log.lastIndex(), description, Optional.empty()));
    }

    /** Takes a step, and returns it with the generator's choices; empty if the generator skipped it. */
    Optional<CaseStep> play(CaseStep step, Choices any) {
        description = Optional.empty();
        Optional<Exchange> query = Optional.empty();
        switch (step.kind()) {
            case COMMAND, QUERY, LEADER_QUERY -> {
                checker.counts().attempted(step.request());
                Optional<ApplicationRequest> request = leader.generate(step.request(), any);
                if (request.isEmpty()) {
                    return Optional.empty();
                }
                checker.counts().opaqueRequests |= request.get().opaque();
                query = send(step.withChoices(any.drawn()), request.get());
            }
            case NEW_TERM -> {
                describeEntry("the first entry of term " + (term + 1));
                beginTerm();
            }
            case LIBRARY_ENTRY -> {
                describeEntry("an entry of the library itself");
                commitLibraryEntry();
            }
            case INSTALL -> beginSnapshot();
            case RESTART, KILL -> recordState();
            default -> {}
        }
        log.add(new ReferenceLog.Played(step.kind(), log.lastIndex(), description, query));
        return Optional.of(step.withChoices(any.drawn()));
    }

    /** Returns the log, with the final state. */
    ReferenceLog finish() {
        finishSnapshot();
        recordState();
        return log;
    }

    private Optional<Exchange> send(CaseStep step, ApplicationRequest request) {
        if (step.kind() == Kind.COMMAND) {
            Optional<String> rejection = propose(request);
            count(request, rejection);
            if (rejection.isEmpty()) {
                successful.add(step);
            }
            finishSnapshot();
            return Optional.empty();
        }
        describe("query " + request.describe() + (step.kind() == Kind.QUERY ? "" : ", only on the leader"));
        ApplicationResponse actual = leader.query(request);
        compareState();
        if (step.kind() == Kind.LEADER_QUERY) {
            return Optional.empty();
        }
        Exchange expected = new Exchange(
                request, reference.map(instance -> instance.query(request)).orElse(actual));
        count(request, compare(expected, actual));
        return Optional.of(expected);
    }

    private void count(ApplicationRequest request, Optional<String> rejection) {
        rejection.ifPresentOrElse(
                outcome -> checker.counts().rejected(request, outcome),
                () -> checker.counts().succeeded(request));
    }

    private void beginTerm() {
        leader.enterTerm(++term, NODE);
        commitLibraryEntry();
    }

    private void commitLibraryEntry() {
        var _ = commit(new CommittedEntry(term, log.lastIndex() + 1, Optional.empty()), Optional.empty());
    }

    /** Returns how the command was rejected, if it was. */
    private Optional<String> propose(ApplicationRequest command) {
        CommittedEntry entry;
        try {
            entry = leader.call(
                    "proposing " + command.name(),
                    replica -> replica.propose(term, log.lastIndex() + 1, command.payload()));
        } catch (Instance.Failed e) {
            describe("the leader rejects " + command.describe());
            if (!(e.thrown() instanceof NotAppliedException rejection)) {
                throw e;
            }
            compareState();
            return Optional.of("was rejected (" + Excerpts.abbreviate(String.valueOf(rejection.getMessage())) + ")");
        }
        describeEntry(command.describe());
        return commit(entry, Optional.of(command));
    }

    private Optional<String> commit(CommittedEntry entry, Optional<ApplicationRequest> command) {
        long index = entry.index();
        ApplicationResponse actual = apply(leader, entry).getOrDefault(index, ApplicationResponse.of(new byte[0]));
        // Some state machines respond only on the leader.
        ApplicationResponse expected =
                reference.map(instance -> apply(instance, entry).get(index)).orElse(actual);
        Optional<Exchange> exchange = command.map(request -> new Exchange(request, expected));
        log.add(new ReferenceLog.Applied(entry, exchange));
        reference.ifPresent(instance -> log.add(instance.state()));
        Optional<String> rejection = exchange.flatMap(served -> compare(served, actual));
        compareState();
        reference
                .orElse(leader)
                .brokenInvariant()
                .ifPresent(invariant -> checker.fail(
                        ReplicaFailure.Category.INVARIANT,
                        invariant,
                        "Invariant violated at index " + index + ": " + invariant + "."));
        return rejection;
    }

    private static Map<Long, ApplicationResponse> apply(Instance<?> instance, CommittedEntry entry) {
        instance.append(entry);
        return instance.apply(List.of(entry), true);
    }

    /** Requests a snapshot. If the state machine saves in the background, that overlaps with the next command. */
    private void beginSnapshot() {
        finishSnapshot();
        recordState();
        checker.step("the leader takes a snapshot");
        leader.run("taking a snapshot", StandaloneReplica::beginSnapshot);
        snapshotting = OptionalLong.of(log.lastIndex());
    }

    private void finishSnapshot() {
        if (snapshotting.isPresent()) {
            long requestedAt = snapshotting.getAsLong();
            snapshotting = OptionalLong.empty();
            leader.call("taking a snapshot", StandaloneReplica::finishSnapshot)
                    .ifPresent(snapshot -> log.add(requestedAt, snapshot));
            compareState();
        }
    }

    /** Returns how the request was rejected, if it was. */
    private Optional<String> compare(Exchange expected, ApplicationResponse actual) {
        if (reference.isPresent()) {
            checker.compare(log.lastIndex(), expected, actual);
        }
        return application.succeeded(expected.request().name(), expected.response())
                ? Optional.empty()
                : Optional.of("returned " + expected.response().describe());
    }

    private void recordState() {
        if (log.stateAt(log.lastIndex()).isEmpty()) {
            log.add(leader.state());
        }
    }

    private void compareState() {
        if (reference.isPresent()) {
            checker.compare(log.lastIndex(), log.stateAt(log.lastIndex()).orElseThrow(), leader.state());
        }
    }

    private void describeEntry(String entry) {
        describe("index " + (log.lastIndex() + 1) + ": " + entry);
    }

    private void describe(String line) {
        description = Optional.of(line);
        checker.step(line);
    }
}
