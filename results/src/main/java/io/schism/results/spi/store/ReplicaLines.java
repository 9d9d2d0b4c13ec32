package io.schism.results.spi.store;

import static io.schism.results.spi.format.StoredFormat.constant;
import static io.schism.results.spi.format.StoredFormat.nameOf;

import io.schism.checkers.spi.replica.Observation;
import io.schism.checkers.spi.replica.Observation.AppliedRevision;
import io.schism.checkers.spi.replica.Observation.MemberList;
import io.schism.checkers.spi.replica.Observation.NoResponse;
import io.schism.checkers.spi.replica.Observation.StateHash;
import io.schism.checkers.spi.replica.Observation.Status;
import io.schism.checkers.spi.replica.Observation.Timing;
import io.schism.results.spi.format.ReplicaLine;

/** Converts observations to and from the lines of {@code replicas.jsonl}. */
final class ReplicaLines {
    private ReplicaLines() {}

    static ReplicaLine of(Observation observation) {
        String node = observation.node();
        long sent = observation.occasion().requestTime();
        long received = observation.occasion().responseTime();
        boolean atRest = observation.occasion().atRest();
        return switch (observation) {
            case Status it ->
                new ReplicaLine.Status(
                        node,
                        sent,
                        received,
                        atRest,
                        it.coherent(),
                        it.leads(),
                        it.term(),
                        it.vote(),
                        it.leader(),
                        it.commit(),
                        it.applied());
            case StateHash it ->
                new ReplicaLine.Hash(node, sent, received, atRest, it.revision(), it.base(), it.hash());
            case AppliedRevision it ->
                new ReplicaLine.Revision(node, sent, received, atRest, it.applied(), it.revision());
            case MemberList it -> new ReplicaLine.Members(node, sent, received, atRest, it.voters(), it.learners());
            case NoResponse it ->
                new ReplicaLine.NoResponse(node, sent, received, atRest, nameOf(it.query()), it.error());
        };
    }

    static Observation observation(ReplicaLine line) {
        String node = line.node();
        Timing timing = new Timing(line.time(), line.responseTime(), line.atRest());
        return switch (line) {
            case ReplicaLine.Status it ->
                new Status(
                        node,
                        timing,
                        it.coherent(),
                        it.isLeader(),
                        it.term(),
                        it.vote(),
                        it.leader(),
                        it.commit(),
                        it.applied());
            case ReplicaLine.Hash it -> new StateHash(node, timing, it.revision(), it.base(), it.hash());
            case ReplicaLine.Revision it -> new AppliedRevision(node, timing, it.applied(), it.revision());
            case ReplicaLine.Members it -> new MemberList(node, timing, it.voters(), it.learners());
            case ReplicaLine.NoResponse it ->
                new NoResponse(node, timing, constant(Observation.Query.class, it.request()), it.error());
        };
    }
}
