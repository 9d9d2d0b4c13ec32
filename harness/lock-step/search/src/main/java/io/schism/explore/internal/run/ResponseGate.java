package io.schism.explore.internal.run;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.explore.internal.compare.Reference;
import io.schism.explore.internal.compare.ResponseFindings.Example;
import io.schism.explore.internal.compare.ResponseFindings.Finding;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.verdict.Failure;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;

/**
 * Says which differences in responses fail a comparison. Immutable.
 *
 * @param closed whether any does
 */
record ResponseGate(Baseline baseline, boolean closed) {
    /**
     * Returns the gate of two builds. It is open between two releases and if only a setting differs, where the user
     * asks what the differences are.
     *
     * @param tested the description of the tested build
     * @param ownSettings whether the tested build has settings that the reference lacks
     */
    static ResponseGate of(Baseline baseline, Map<String, String> tested, Reference reference, boolean ownSettings) {
        String digest = reference.build().sha256();
        boolean onlySettings = ownSettings && !digest.isEmpty() && digest.equals(tested.get("sha256"));
        boolean releases = KnownBugs.isRelease(tested) && reference.isRelease();
        return new ResponseGate(baseline, !onlySettings && !releases);
    }

    static boolean isAboutResponse(Occurrence shown) {
        return shown.anomaly().id().startsWith(Failure.RESPONSE_DIFFERS);
    }

    /** Returns whether a finding fails the comparison once it is confirmed. */
    boolean rejects(Finding finding) {
        return closed && !accepts(finding);
    }

    /** Only the baseline does. That earlier trials of its kind met a race on the reference excuses nothing. */
    private boolean accepts(Finding finding) {
        Failure failure = finding.failure();
        LocalDate today = LocalDate.now(ZoneId.systemDefault());
        return baseline.find(Fingerprint.of("", failure))
                .filter(entry -> Baseline.exceededBound(entry, today, List.of(), failure.count())
                        .isEmpty())
                .isPresent();
    }

    ChangeReport.Response describe(Finding finding) {
        Example example = finding.example();
        return new ChangeReport.Response(
                Fingerprint.of("", finding.failure()),
                accepts(finding),
                example.request(),
                example.ofReference(),
                example.ofBuild(),
                finding.failure().comparison().describe());
    }

    /** Returns the failure of a rejected finding, whose message ends with the line that would accept it. */
    static Hit hitOf(Finding finding) {
        Failure failure = finding.failure();
        String message = failure.message() + " If that is intended, add this line to the file of --baseline: - {id: \""
                + Fingerprint.of("", failure) + "\", reason: intended}";
        Hit hit = finding.example().hit();
        return new Hit(hit.episode(), failure.withMessage(message), hit.step());
    }

    static String doubtAbout(Finding finding) {
        return "undecided whether " + finding.kind() + ": "
                + finding.failure().comparison().describe() + "; compare the builds again";
    }
}
