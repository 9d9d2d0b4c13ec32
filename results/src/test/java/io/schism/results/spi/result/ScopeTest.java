package io.schism.results.spi.result;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.verdict.RunVerdict;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ScopeTest {
    private static final ScopeItem NO_DISKS = ScopeItem.leftOut(CheckKind.DISK_FAULTS, Cause.MACHINE, "no FUSE");

    private static Result valid(ScopeItem... items) {
        return Result.of(RunVerdict.of(RunScope.add(CheckResult.valid("set", "no violation"), Scope.of(items))));
    }

    @Test
    void readsAroundKindsAndCausesOfAnotherVersion() {
        Map<String, Object> counts = Map.of("needed", 0, "checked", 0, "excused", 0);
        List<Map<String, Object>> items = List.of(new HashMap<>(counts), new HashMap<>(counts));
        items.get(0).putAll(Map.of("kind", "galaxy", "id", "far"));
        items.get(1).putAll(Map.of("kind", "fault", "id", "kill", "leftOut", "weather", "reason", "rain"));
        CheckResult part = CheckResult.of(RunScope.NAME, Verdict.VALID, "", Map.<String, Object>of("items", items));

        assertThat(ScopeText.gaps(RunScope.of(CheckResult.compose("run", List.of(part)))))
                .containsExactly("fault kill (rain)");
    }

    @Test
    void namesWhatIsRuledOutInTheTitle() {
        Opening opening = Opening.of(valid(ScopeItem.leftOut(CheckKind.RAFT_RULES, Cause.TARGET, "TLS"), NO_DISKS));

        assertThat(opening.title()).isEqualTo("VALID without disk faults and Raft's rules");
        assertThat(opening.gaps()).containsExactly("Raft's rules (TLS)", "disk faults (no FUSE)");
    }

    @Test
    void isUnknownIfWhatWasRequestedHadOnlyExcusedCases() {
        Result result =
                valid(ScopeItem.checked(Kind.FAULT, "power", 0).excusing(141).requested());

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).isEqualTo("not checked: fault power");
    }

    @Test
    void addsUpTheWorkOfRuns() {
        ScopeItem episodes = ScopeItem.checked(Kind.WORK, "episodes", 6).needing(10);

        assertThat(valid(episodes).reason()).isEqualTo("too little was tested: 6 of 10 episodes");
        assertThat(valid(episodes, episodes).verdict()).isEqualTo(Verdict.VALID);
        assertThat(Scope.of(episodes.on("a"), episodes.on("b")).obstacle()).isPresent();
    }

    @Test
    void isUnknownIfACheckBrokeUnlessThatIsWaived() {
        ScopeItem broken = NO_DISKS.because(Cause.BROKEN, "cannot mount");

        assertThat(valid(broken).verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(Opening.of(valid(broken, broken.because(Cause.WAIVED, ""))).title())
                .isEqualTo("VALID without disk faults");
    }

    @Test
    void keepsTheItemsInTheResultOfARun() {
        CheckResult run = CheckResult.compose(
                "run", List.of(CheckResult.valid("store", "holds").withGuarantee("expiry", 0)));

        CheckResult withoutDisks = RunScope.add(run, Scope.of(NO_DISKS));
        CheckResult requested = RunScope.add(
                withoutDisks,
                Scope.of(ScopeItem.checked(Kind.GUARANTEE, "expiry", 0).requested()));

        assertThat(withoutDisks.verdict()).isEqualTo(Verdict.VALID);
        assertThat(requested.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(RunScope.of(requested).gaps()).contains(NO_DISKS).hasSize(2);
    }
}
