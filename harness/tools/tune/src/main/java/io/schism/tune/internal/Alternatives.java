package io.schism.tune.internal;

import static io.schism.api.system.timeouts.Timeouts.format;

import io.schism.checkers.Verdict;
import io.schism.tune.internal.Advice.Decision;
import io.schism.tune.internal.Advice.Reason;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Says what stands against the simulated settings that the {@link Advisor} has not chosen. Immutable. */
public record Alternatives(Advisor advisor, Advice advice) {
    /** Returns the requirement that a setting does not meet, or else why it loses although it is faster. */
    public Optional<Drawback> drawback(Forecast setting) {
        TunedDeployment deployment = advisor.evaluator().deployment();
        String name = deployment.conditions().describe(setting.timeouts());
        Optional<Drawback> unmet = Drawback.of(name, advice.evaluation(setting));
        if (unmet.isPresent() || !isFaster(setting)) {
            return unmet;
        }
        SearchPreferences preferences = advisor.preferences();
        Duration required = preferences.required(deployment, advice.stall());
        if (setting.toleratedPause().compareTo(required) < 0) {
            Duration basis = preferences.basis(deployment, advice.stall());
            boolean known = basis.equals(advice.stall()) || deployment.pause().isPresent();
            return Optional.of(Drawback.ofMargin(
                    name,
                    "it tolerates only " + format(setting.toleratedPause()),
                    required,
                    preferences.margin(),
                    (known ? "the stall of " : "a possibly unseen stall of ") + format(basis)));
        }
        if (!deployment.needsNoAssumption(setting.timeouts().election())) {
            return Optional.of(Drawback.ofMissingFact(name, deployment));
        }
        if (advice.decision() == Decision.KEEP && !Advisor.isMuchFaster(setting, advice.current())) {
            return Optional.of(Drawback.ofSmallGain(name));
        }
        return Optional.empty();
    }

    /**
     * Returns why the advice beats the faster setting that came closest to being chosen; empty if none is faster.
     *
     * @param shown the settings that the user sees, of which one is preferred
     */
    public Optional<Drawback> decisive(List<Forecast> shown) {
        Grid faster = advice.grid()
                .filter(this::isFaster)
                .prefer(each -> advice.decision() != Decision.KEEP || Advisor.isMuchFaster(each, advice.current()))
                .prefer(each -> advice.evaluation(each).verdict() == Verdict.VALID);
        TunedDeployment deployment = advisor.evaluator().deployment();
        Duration required = advisor.preferences().required(deployment, advice.stall());
        if (advice.reason() == Reason.GAIN_NOT_CONFIRMED) {
            return faster.filter(
                            each -> deployment.needsNoAssumption(each.timeouts().election()))
                    .best(required)
                    .map(rival ->
                            Drawback.ofInsignificantGain(deployment.conditions().describe(rival.timeouts())));
        }
        return faster
                .prefer(each -> each.toleratedPause().compareTo(required) >= 0)
                .prefer(shown::contains)
                .settings()
                .stream()
                .sorted(Comparator.comparing(Forecast::toleratedPause).reversed())
                .flatMap(each -> drawback(each).stream())
                .findFirst();
    }

    private boolean isFaster(Forecast setting) {
        Forecast proposed = advice.proposed();
        return setting.works()
                && setting.timeouts().election().compareTo(proposed.timeouts().election()) < 0
                && setting.median().toNanos() * Grid.TIE_RATIO
                        < proposed.median().toNanos();
    }
}
