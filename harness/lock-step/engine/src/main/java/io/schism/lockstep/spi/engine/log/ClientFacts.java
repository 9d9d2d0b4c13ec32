package io.schism.lockstep.spi.engine.log;

import io.schism.checkers.history.Operation;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The circumstances of requests that can explain a violation, if a check finds one. Not thread-safe. */
public final class ClientFacts {
    private final RepeatedCalls repeats = new RepeatedCalls();

    /** For each fact about reads, when and where it held. */
    private final Map<Record, List<Moment>> readFacts = new LinkedHashMap<>();

    /** A period at a node. */
    public record Moment(String node, long from, long to) {
        public boolean isDuring(Operation call, Operation completion) {
            return node.equals(call.node()) && call.time() <= to && from < completion.time();
        }
    }

    /** The fact that a leader took the read after the request for its removal, which leaves one voter. */
    public record RemovedLeader(boolean removedLeaderOfTwo) {}

    /** The fact that the only voter took the read before it had committed an entry of its term. */
    public record SoleVoter(boolean soleVoterNotReady) {}

    /** The call ID of a write whose attempts returned different responses. */
    public record Retried(long call) {}

    /** Notes a fact about the reads that are open at a node. */
    public void noteRead(Record fact, Node node, long time) {
        readFacts.computeIfAbsent(fact, _ -> new ArrayList<>()).add(new Moment(node.name(), time, time));
    }

    public Map<Record, List<Moment>> readFacts() {
        return Collections.unmodifiableMap(readFacts);
    }

    public RepeatedCalls repeats() {
        return repeats;
    }
}
