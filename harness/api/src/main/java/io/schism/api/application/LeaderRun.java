package io.schism.api.application;

import io.schism.api.application.ReferenceLog.Exchange;
import io.schism.api.cluster.NotAppliedException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Turns the steps of a case into a log on a leader, and applies each entry to the reference too. Not thread-safe. */
final class LeaderRun {
    static final int NODE = 1;

    private final Application<?> application;
    private final Instance<?> leader;
    private final Instance<?> reference;
    private final PathChecker checker;
    private final ReferenceLog log;
    private long term;
    private Optional<String> description = Optional.empty();

    LeaderRun(Application<?> application, Instance<?> leader, Instance<?> reference, PathChecker checker) {
        this.application = application;
        this.leader = leader;
        this.reference = reference;
        this.checker = checker;
        this.log = new ReferenceLog(reference.state());
        beginTerm();
    }

    ReferenceLog log() {
        return log;
    }

    /** Takes a step, and returns it with the generator's choices; empty if the generator skipped it. */
    Optional<CaseStep> play(CaseStep step) {
        description = Optional.empty();
        Choices any = new Choices(step.seed(), step.choices());
        Optional<Exchange> query = Optional.empty();
        if (!step.request().isEmpty()) {
            Optional<ApplicationRequest> request = leader.generate(step.request(), any);
            if (request.isEmpty()) {
                return Optional.empty();
            }
            switch (step.kind()) {
                case COMMAND -> propose(request.get());
                case QUERY -> query = Optional.of(query(request.get()));
                default -> queryLeaderOnly(request.get());
            }
        } else if (step.kind() == CaseStep.Kind.NEW_TERM) {
            describeEntry("the first entry of term " + (term + 1));
            beginTerm();
        } else if (step.kind() == CaseStep.Kind.LIBRARY_ENTRY) {
            describeEntry("an entry of the library itself");
            commitLibraryEntry();
        }
        log.add(new ReferenceLog.Played(step, log.lastIndex(), description, query));
        return Optional.of(step.withChoices(any.drawn()));
    }

    private void beginTerm() {
        leader.enterTerm(++term, NODE);
        commitLibraryEntry();
    }

    private void commitLibraryEntry() {
        commit(new CommittedEntry(term, log.lastIndex() + 1, Optional.empty()), Optional.empty());
    }

    private void propose(ApplicationRequest command) {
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
            checker.counts()
                    .rejected(
                            command,
                            "was rejected (" + StateFields.abbreviate(String.valueOf(rejection.getMessage())) + ")");
            compareState();
            return;
        }
        describeEntry(command.describe());
        commit(entry, Optional.of(command));
    }

    private void commit(CommittedEntry entry, Optional<ApplicationRequest> command) {
        long index = entry.index();
        leader.append(entry);
        Map<Long, ApplicationResponse> actual = leader.apply(List.of(entry), true);
        reference.append(entry);
        Map<Long, ApplicationResponse> expected = reference.apply(List.of(entry), true);

        // Some state machines respond only on the leader.
        ApplicationResponse returned = actual.getOrDefault(index, new ApplicationResponse(false, Payload.EMPTY));
        Optional<Exchange> exchange =
                command.map(request -> new Exchange(request, expected.getOrDefault(index, returned)));
        log.add(new ReferenceLog.Applied(entry, exchange, reference.state()));
        exchange.ifPresent(served -> compare(served, returned));
        compareState();
        if (command.isPresent() && !log.stateAt(index).equals(log.stateAt(index - 1))) {
            checker.counts().stateChanges.incrementAndGet();
        }
        reference
                .brokenInvariant()
                .ifPresent(invariant -> checker.fail(
                        ReplicaFailure.Category.INVARIANT,
                        invariant,
                        "Invariant violated at index " + index + ": " + invariant + "."));
    }

    private Exchange query(ApplicationRequest query) {
        describe("query " + query.describe());
        Exchange expected = new Exchange(query, reference.query(query));
        compare(expected, leader.query(query));
        return expected;
    }

    private void queryLeaderOnly(ApplicationRequest query) {
        describe("query " + query.describe() + ", only on the leader");
        var unused = leader.query(query);
        compareState();
    }

    private void compare(Exchange expected, ApplicationResponse actual) {
        checker.compare(log.lastIndex(), expected, actual);
        if (application.succeeded(expected.request().name(), expected.response())) {
            checker.counts().succeeded(expected.request());
        } else {
            checker.counts()
                    .rejected(
                            expected.request(),
                            "returned " + expected.response().describe());
        }
    }

    private void compareState() {
        checker.compare(log.lastIndex(), log.stateAt(log.lastIndex()), leader.state());
    }

    private void describeEntry(String entry) {
        describe("index " + (log.lastIndex() + 1) + ": " + entry);
    }

    private void describe(String line) {
        description = Optional.of(line);
        checker.step(line);
    }
}
