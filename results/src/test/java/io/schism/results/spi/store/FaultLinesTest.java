package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProbeResults;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Aborted;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Before;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Begun;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Evidence;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Healed;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Planned;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Skipped;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Triggered;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import io.schism.results.spi.format.FaultLine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Pins the keys of each event in {@code faults.jsonl}, and their order. */
class FaultLinesTest {
    private static final Duration TIME = Duration.ofNanos(1_500_000);
    private static final List<Node> N2 = List.of(new Node("n2"));
    private static final PlannedFault KILL = new PlannedFault(
            3,
            TIME,
            Duration.ZERO,
            "kill",
            "one",
            7,
            Map.of("nodes", "n2"),
            Optional.of(new Trigger("role", Map.of("count", "2"))),
            Optional.empty());

    @Test
    void writesTheKeysOfEachEventInOrder() {
        ProbeResults probes = new ProbeResults(Map.of("n1–n2", Optional.of(Duration.ofMillis(4))));
        Before before = new Before(Map.of("n2", "running"), probes, "late");

        assertLine(
                new Planned(),
                "planned",
                "'at':1500000,'hold':0,'seed':7,'parameters':{'nodes':'n2'},'on':{'event':'role','count':'2'}");
        assertLine(new Triggered(false, "never"), "trigger", "'fired':false,'message':'never'");
        assertLine(new Skipped("quorum"), "skipped", "'reason':'quorum'");
        assertLine(new Aborted(TIME, true), "aborted", "'latency':1500000,'rolledBack':true");
        assertLine(
                new Begun(TIME, Duration.ZERO, before, N2, List.of(new Link("n1", "n2")), N2),
                "begun",
                "'latency':1500000,'late':0,'before':{'n2':'running','probes':{'n1–n2':4.0},'unseen':'late'},"
                        + "'down':['n2'],'cut':[['n1','n2']],'chosen':['n2'],'millis':1.5");
        assertLine(
                new Begun(TIME, TIME, Before.UNKNOWN, List.of(), List.of(), List.of()),
                "begun",
                "'latency':1500000,'late':1500000,'before':{},'millis':1.5");
        assertLine(new Evidence(true, "", Map.of()), "evidence", "'verified':true,'message':'','measurements':{}");
        assertLine(
                new Evidence(false, "slow", Map.of("n2", TIME)),
                "evidence",
                "'verified':false,'message':'slow','measurements':{'n2':1500000}");
        assertLine(new Healed(TIME, 2), "healed", "'latency':1500000,'attempts':2,'millis':1.5");
        assertLine(
                new NemesisProblem(3, NemesisProblem.Kind.NOT_HEALED, "stuck"),
                "problem",
                "'kind':'not-healed','problem':'stuck'");
    }

    private static void assertLine(FaultEvent.Details what, String event, String keys) {
        FaultLine line = FaultLines.of(new FaultEvent(KILL, 9, "kill n2", N2, what));
        String text = StoredJson.line(line);

        assertThat(text.replace('"', '\''))
                .isEqualTo(
                        "{'id':3,'event':'%s','time':9,'fault':'kill','variant':'one','name':'kill n2','targets':['n2'],%s}",
                        event, keys);
        assertThat(FaultLine.FORMAT.read(text)).isEqualTo(line);
    }
}
