package io.schism.etcd.internal.bugs;

import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.Operation;
import io.schism.etcd.internal.operator.InvalidRequests;
import io.schism.etcd.internal.operator.MemberView;
import io.schism.etcd.internal.operator.OperatorViolation;
import io.schism.etcd.internal.operator.SurplusLearners;
import io.schism.etcd.internal.settings.EtcdSettings;
import io.schism.results.RecordedCall;
import io.schism.results.RunRecord;
import io.schism.results.spi.cluster.LeaseRenewal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The symptoms of the bugs that etcd's operators meet. Each requires the request or the settings that cause it. */
enum OperatorSymptom implements Symptom {
    /** A member replays a rejected MemberUpdate without validating it again. */
    REJECTED_UPDATE,
    /** Each member accepts or rejects a learner by its own {@code --max-learners}. */
    LEARNER_LIMITS,
    /** The hash of a store without keys changes during a compaction. */
    EMPTY_STORE_ALARM,
    /** A member returns a TTL that its own election timeout has raised, and a leader with a shorter one expires the lease. */
    RAISED_TTL;

    @Override
    public boolean resembles(Violation violation) {
        return switch (this) {
            case REJECTED_UPDATE ->
                is(violation, OperatorViolation.REJECTED_REQUEST_APPLIED, InvalidRequests.DUPLICATE_URL_UPDATE);
            case EMPTY_STORE_ALARM -> is(violation, Anomaly.CORRUPTION_ALARM, OperatorViolation.EMPTY_STORE);
            case LEARNER_LIMITS ->
                OperatorViolation.details(violation, OperatorViolation.VIEWS_DIVERGED)
                                .filter(details -> followsLearnerLimits(violation.run(), details))
                                .isPresent()
                        || listsDifferInLearners(violation);
            case RAISED_TTL -> violation.anomaly().equals(Anomaly.LEASE_EXPIRED_EARLY) && lastedRequestedTtl(violation);
        };
    }

    private static boolean is(Violation violation, Anomaly anomaly, String subject) {
        return OperatorViolation.details(violation, anomaly)
                .filter(details -> details.subject().equals(subject))
                .isPresent();
    }

    /** Returns whether exactly the members with the higher limit have the second learner. */
    private static boolean followsLearnerLimits(RunRecord run, OperatorViolation.Details details) {
        String learner = MemberView.state(true, List.of(SurplusLearners.SURPLUS_URL));
        return retunes(run, "max-learners", details.time(), details.time()).anyMatch(retune -> {
            boolean raised = "2".equals(retune.measures().get("max-learners"));
            return details.states().entrySet().stream()
                    .allMatch(state -> state.getValue()
                            .equals(retune.targets().contains(state.getKey()) == raised ? learner : MemberView.ABSENT));
        });
    }

    /** Returns whether two polled member lists, which look like a reverted change, show the same disagreement. */
    private static boolean listsDifferInLearners(Violation violation) {
        record MemberList(long responseMs, String voters) {}
        record Lists(List<MemberList> responses) {}
        if (!violation.anomaly().equals(Anomaly.of("membership-reverted"))) {
            return false;
        }
        List<MemberList> lists =
                violation.evidence().details(Lists.class).map(Lists::responses).orElse(List.of());
        if (lists.size() != 2 || !lists.get(0).voters().equals(lists.get(1).voters())) {
            return false;
        }
        long from = Duration.ofMillis(lists.get(0).responseMs()).toNanos();
        long to = Duration.ofMillis(lists.get(1).responseMs()).toNanos();
        return retunes(violation.run(), "max-learners", from, to).findAny().isPresent()
                && violation.run().faults().stream()
                        .anyMatch(fault -> fault.variant().equals(SurplusLearners.NAME) && mayAct(fault, from, to));
    }

    /**
     * Returns whether the lease lasted for the TTL that its client had asked for, and only a response with a longer one
     * promised more, while the election timeouts differed.
     */
    private static boolean lastedRequestedTtl(Violation violation) {
        List<RecordedCall> renewals =
                RecordedCall.of(
                                violation.evidence().operations(),
                                violation.run().history())
                        .stream()
                        .filter(call -> LeaseRenewal.renews(call.invocation()) && call.outcome() == Operation.Type.OK)
                        .toList();
        return renewals.stream()
                .filter(call -> call.invocation().f().equals("grant"))
                .anyMatch(grant -> {
                    long requested = ttl(grant.invocation());
                    long expired = violation.time();
                    return requested > 0
                            && renewals.stream().anyMatch(call -> ttl(call.completion()) > requested)
                            && renewals.stream()
                                    .filter(call -> call.start() + ttl(call.completion()) > expired)
                                    .allMatch(call -> call.start() + requested <= expired)
                            && timeoutsMayDiffer(violation.run(), grant.start(), expired);
                });
    }

    private static long ttl(@Nullable Operation operation) {
        return operation != null
                        && operation.value() instanceof Map<?, ?> value
                        && value.get("seconds") instanceof Number seconds
                ? Duration.ofSeconds(seconds.longValue()).toNanos()
                : 0;
    }

    /** Returns the faults that made a setting differ between the members at some time of an interval. */
    private static Stream<FaultPeriod> retunes(RunRecord run, String setting, long from, long to) {
        return run.faults().stream()
                .filter(fault -> fault.verified()
                        && fault.is(FaultPeriod.Family.RETUNE)
                        && fault.measures().containsKey(setting))
                .filter(fault -> mayAct(fault, from, to));
    }

    /**
     * Returns whether a retune may have given the members different election timeouts during an interval. A failed
     * retune does not record which settings it changed, so it counts too.
     */
    private static boolean timeoutsMayDiffer(RunRecord run, long from, long to) {
        return run.faults().stream()
                .filter(fault -> fault.is(FaultPeriod.Family.RETUNE) && mayAct(fault, from, to))
                .map(FaultPeriod::measures)
                .anyMatch(changed -> changed.isEmpty() || changed.containsKey(EtcdSettings.ELECTION_TIMEOUT.name()));
    }

    /** An aborted injection never begins, but may have had an effect between its planned start and its rollback. */
    private static boolean mayAct(FaultPeriod fault, long from, long to) {
        Long planned = fault.planned();
        return fault.begun() == null
                ? planned != null && planned <= to && fault.lastSeen() >= from
                : fault.from() <= to && fault.endOr(Long.MAX_VALUE) >= from;
    }
}
