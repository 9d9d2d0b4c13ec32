package io.schism.explore.internal.compare;

import io.schism.core.spi.verdict.StatusRule;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Status;
import io.schism.results.spi.verdict.Trials;

/**
 * Trials that both builds were given alike. Immutable.
 *
 * @param ordinal see {@link Sampled#ordinal}
 */
record Sample(Trials build, Trials reference, int ordinal) {
    static Sample empty(int ordinal) {
        return new Sample(Trials.NONE, Trials.NONE, ordinal);
    }

    Sample plus(boolean buildFailed, boolean referenceFailed) {
        return new Sample(build.plus(buildFailed), reference.plus(referenceFailed), ordinal);
    }

    ReferenceEvidence toComparison(boolean seenOnReference) {
        return new Sampled(build, reference, seenOnReference, ordinal);
    }

    /** Returns whether these trials make a failure new. */
    boolean showsRise() {
        return StatusRule.of(toComparison(true)) == Status.NEW;
    }

    /** Returns whether these trials make a failure old, provided that the reference has it at all. */
    boolean rulesOutRise() {
        return StatusRule.of(toComparison(true)) == Status.OLD;
    }
}
