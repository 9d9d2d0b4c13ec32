package io.schism.core.spi.verdict;

import io.schism.base.spi.cache.BoundedCache;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import io.schism.results.spi.verdict.Trials;
import java.util.List;
import shaded.schism.org.apache.commons.statistics.distribution.HypergeometricDistribution;

/**
 * Decides whether a failure is accepted, old, new or undecided. Every command uses this one pure function.
 *
 * <p>Trials are evaluated sequentially: a caller may ask after each of them, and stop at the first result other than
 * undecided. For independent trials, the error rates are then:
 *
 * <ul>
 *   <li>Equal builds give <em>new</em> with a probability below 1%, summed over all comparisons of a campaign and
 *       all of its shards.
 *   <li>A failure whose rate rises from 5% to 80% is <em>old</em> with a probability below 1%. A smaller rise is missed
 *       more often; {@code docs/concepts/verdicts.md} has a table.
 * </ul>
 */
public final class StatusRule {
    /** Scales the significance level of each look. {@code StatusRuleTest} computes the error rate that results. */
    private static final double ALPHA_SCALE = 0.15;

    /** The failure rates before and after a regression that must not pass as old. */
    private static final double RARE = 0.05;

    private static final double FREQUENT = 0.8;

    /** The likelihood ratio that rules out such a regression. Its reciprocal bounds the error rate. */
    private static final double ODDS_FOR_OLD = 100;

    /** Up to this p-value, the tested build fails suspiciously often, and more trials are needed. */
    private static final double SUSPICIOUS = 0.25;

    /** The tests take time in proportion to the trials, and all runs of a campaign ask about the same sums. */
    private static final BoundedCache<ReferenceEvidence.Sampled, Status> STATUSES = new BoundedCache<>();

    private static final BoundedCache<List<Trials>, Double> P_VALUES = new BoundedCache<>();

    private StatusRule() {}

    /**
     * Returns the status of a failure.
     *
     * @param inBaseline whether an entry of the baseline covers the failure, within all of its bounds
     */
    public static Status of(boolean inBaseline, ReferenceEvidence comparison) {
        return switch (comparison) {
            case ReferenceEvidence.Regression _ -> Status.NEW;
            case ReferenceEvidence _ when inBaseline -> Status.ACCEPTED;
            case ReferenceEvidence.NoReference _, ReferenceEvidence.NotKept _ -> Status.NEW;
            case ReferenceEvidence.OfSettings trials ->
                switch (trials.outcome()) {
                    case NEEDS_OWN -> Status.NEW;
                    case NEEDS_VARIED -> Status.OLD;
                    case NEEDS_NONE, TOO_RARE -> trials.counts() ? Status.NEW : Status.OLD;
                    case UNTRIED, OUT_OF_TIME, INCONCLUSIVE -> trials.counts() ? Status.NEW : Status.UNDECIDED;
                };
            case ReferenceEvidence.Unattributed _ -> Status.UNDECIDED;
            case ReferenceEvidence.Sampled trials -> remembered(trials.deciding());
            case ReferenceEvidence.SameBuild _,
                    ReferenceEvidence.KnownInReference _,
                    ReferenceEvidence.OfLibrary _,
                    ReferenceEvidence.Reproduced _ -> Status.OLD;
        };
    }

    /** Returns the status of a failure that no baseline covers. */
    public static Status of(ReferenceEvidence comparison) {
        return of(false, comparison);
    }

    /**
     * Returns the factor by which each of several parties multiplies its {@linkplain ReferenceEvidence.Sampled#ordinal
     * ordinals}, so that all of them together raise no more false alarms than one would.
     */
    public static int ordinalStep(int parties) {
        return (int) Math.ceil(Math.sqrt(parties));
    }

    /** Returns the probability that equal builds differ by as much as in these trials, at a single look. */
    public static double pValue(ReferenceEvidence.Sampled trials) {
        return P_VALUES.computeIfAbsent(
                List.of(trials.build(), trials.reference()), both -> fisher(both.getFirst(), both.getLast()));
    }

    private static Status remembered(ReferenceEvidence.Sampled trials) {
        return STATUSES.computeIfAbsent(trials, StatusRule::compareRates);
    }

    private static Status compareRates(ReferenceEvidence.Sampled trials) {
        Trials build = trials.build();
        Trials reference = trials.reference();
        double pValue = fisher(build, reference);
        // Alpha spending: the level falls with the square of the failures so far, and of the comparisons so far, so
        // that the sum over all looks converges.
        double looks = (double) (build.failed() + reference.failed()) * trials.ordinal();
        if (build.failed() > 0 && pValue <= ALPHA_SCALE / (looks * looks)) {
            return Status.NEW;
        }
        boolean referenceHasIt = reference.failed() > 0 || trials.seenOnReference();
        return referenceHasIt && pValue > SUSPICIOUS && rulesOutRise(build, reference) ? Status.OLD : Status.UNDECIDED;
    }

    /** Returns the one-sided p-value of Fisher's exact test, for the alternative that the build fails more often. */
    private static double fisher(Trials build, Trials reference) {
        if (build.failed() == 0) {
            return 1;
        }
        return HypergeometricDistribution.of(
                        Math.toIntExact(build.played() + reference.played()),
                        Math.toIntExact(build.failed() + reference.failed()),
                        Math.toIntExact(build.played()))
                .survivalProbability(Math.toIntExact(build.failed() - 1));
    }

    /**
     * Applies Wald's sequential probability ratio test (<i>Sequential Analysis</i>, 1947) to a common rate, under the
     * Jeffreys prior, against a rise from {@link #RARE} to {@link #FREQUENT}. By Ville's inequality, its error bound
     * holds whenever the caller stops.
     */
    private static boolean rulesOutRise(Trials build, Trials reference) {
        double commonRate = logRisingFactorial(0.5, build.failed() + reference.failed())
                + logRisingFactorial(0.5, build.passed() + reference.passed())
                - logRisingFactorial(1, build.played() + reference.played());
        double rise = logLikelihood(build, FREQUENT) + logLikelihood(reference, RARE);
        return commonRate - rise >= Math.log(ODDS_FOR_OLD);
    }

    private static double logLikelihood(Trials trials, double rate) {
        return trials.failed() * Math.log(rate) + trials.passed() * Math.log(1 - rate);
    }

    private static double logRisingFactorial(double first, long factors) {
        double sum = 0;
        for (long i = 0; i < factors; i++) {
            sum += Math.log(first + i);
        }
        return sum;
    }
}
