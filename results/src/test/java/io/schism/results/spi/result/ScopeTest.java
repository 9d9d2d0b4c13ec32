package io.schism.results.spi.result;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.spi.Results;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.ScopeItem.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScopeTest {
    private static final ScopeItem NO_DISKS = ScopeItem.leftOut(CheckKind.DISK_FAULTS, Cause.MACHINE, "no FUSE");

    private static Result valid(ScopeItem... items) {
        return Results.of(Observed.of(CheckResult.valid("set", "no violation")).withScope(Scope.of(items)));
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

        Observed withoutDisks = Observed.of(run).withScope(Scope.of(NO_DISKS));
        Observed requested = withoutDisks.withScope(Scope.of(
                NO_DISKS, ScopeItem.checked(Kind.GUARANTEE, "expiry", 0).requested()));

        assertThat(withoutDisks.obstacles()).isEmpty();
        assertThat(requested.obstacles()).containsExactly("scope/expiry");
        assertThat(requested.scope().gaps()).contains(NO_DISKS).hasSize(2);
    }
}
