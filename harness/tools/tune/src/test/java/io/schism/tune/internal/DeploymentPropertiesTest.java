package io.schism.tune.internal;

import static io.schism.tune.internal.SampleDeployments.advisor;
import static io.schism.tune.internal.SampleDeployments.evaluate;
import static io.schism.tune.internal.SampleDeployments.measured;
import static io.schism.tune.internal.SampleDeployments.unlessZero;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestSpec;
import io.schism.simulation.ClusterModel;
import io.schism.simulation.FailoverStatistics;
import io.schism.simulation.Times;
import io.schism.tune.internal.observation.Observations;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests properties of the advice on generated deployments. The name of each test is its seed. */
class DeploymentPropertiesTest {
    private static final int FEW = Boolean.getBoolean("schism.quick") ? 4 : 36;

    private static final List<Integer> ELECTION_MILLIS = List.of(500, 1000, 2000, 5000);

    /** Deployments share their networks, and with them the cached simulations. */
    private static final List<Conditions> NETWORKS = Stream.of(
                    "70ms 3", "a:b=12ms,a:c=70ms,b:c=60ms 3", "1ms,20ms 5", "1ms 3", "a:b=5ms,a:c=150ms,b:c=140ms 5")
            .map(text -> text.split(" ", -1))
            .map(words -> Topology.parse(List.of(words[0].split(",", -1)), List.of(), Integer.parseInt(words[1])))
            .flatMap(topology -> Stream.of("etcd", "ratis")
                    .map(system -> new Conditions(
                            system,
                            topology,
                            Duration.ZERO,
                            0,
                            Duration.ofMillis(5),
                            false,
                            Map.of(),
                            TestSpec.EMPTY,
                            Optional.empty(),
                            Plugins.installed())))
            .toList();

    static IntStream few() {
        return IntStream.range(0, FEW);
    }

    static IntStream many() {
        return IntStream.range(0, 1_000);
    }

    @ParameterizedTest
    @MethodSource("few")
    @Tag("ci")
    void holdOnAFewDeployments(int seed) {
        assertProperties(generate(seed, NETWORKS.subList(0, 2)));
    }

    @ParameterizedTest
    @MethodSource("few")
    @Tag("slow")
    void holdAcrossZones(int seed) {
        assertProperties(generate(seed, NETWORKS.subList(0, 3)));
    }

    @ParameterizedTest
    @MethodSource("many")
    @Tag("soak")
    void holdOnAThousandDeployments(int seed) {
        assertProperties(generate(seed, NETWORKS));
    }

    /** Whether a few hundred trials meet the rare election of these pauses depends on their seed. */
    @ParameterizedTest
    @ValueSource(ints = {621, 871})
    @Tag("slow")
    void holdForABorderlinePause(int seed) {
        assertProperties(generate(seed, NETWORKS));
    }

    private static void assertProperties(TunedDeployment deployment) {
        Recommendation result = advise(deployment);
        Advice advice = result.advice().orElseThrow();
        Verdict verdict = result.evaluation().verdict();
        assertThat(advice.decision() == Advice.Decision.FIX).isEqualTo(verdict == Verdict.INVALID);

        if (verdict == Verdict.VALID) {
            assertThat(check(deployment, advice.proposed().timeouts()).unmet())
                    .as("the advice passes a check: %s", deployment)
                    .isEmpty();
        }

        assertRequirementsOutrankPreferences(deployment, advice);

        List<Spike> more = Stream.concat(deployment.spikes().stream(), Stream.of(Spike.parse("5ms/10s")))
                .toList();
        Recommendation withHarmless = advise(with(deployment, more, deployment.limits()));
        assertThat(decision(withHarmless))
                .as("a harmless stall changes nothing: %s", deployment)
                .isEqualTo(decision(result));

        if (verdict == Verdict.INVALID) {
            for (TunedDeployment.Limits tighter : tighten(deployment.limits())) {
                assertThat(advise(with(deployment, deployment.spikes(), tighter))
                                .evaluation()
                                .verdict())
                        .as("%s still fails: %s", tighter, deployment)
                        .isNotEqualTo(Verdict.VALID);
            }
        }

        if (advice.decision() == Advice.Decision.CHANGE && deployment.pause().isEmpty()) {
            List<String> unmet = advice.evaluation(advice.current()).unmet();
            assertThat(unmet).as("a stated reason: %s", deployment).isNotEmpty();
            if (unmet.equals(List.of(Requirement.ELECTIONS))) {
                assertThat(advice.proposed().timeouts().election())
                        .isGreaterThanOrEqualTo(deployment.current().election());
            }
        }
    }

    private static void assertRequirementsOutrankPreferences(TunedDeployment deployment, Advice advice) {
        List<Recommendation> others = ELECTION_MILLIS.stream()
                .map(millis -> advise(with(deployment, setting(deployment.conditions(), millis))))
                .toList();
        if (others.stream().anyMatch(DeploymentPropertiesTest::keeps)) {
            assertThat(others)
                    .as("no FIX beside a setting that is kept: %s", deployment)
                    .allMatch(other -> other.evaluation().verdict() != Verdict.INVALID);
        }

        Verdict verdict = advice.evaluation(advice.proposed()).verdict();
        if (verdict == Verdict.VALID) {
            assertThat(advise(with(deployment, advice.proposed().timeouts())))
                    .as("the advice is kept once it is current: %s", deployment)
                    .matches(DeploymentPropertiesTest::keeps);
        }

        Evaluator evaluator = new Evaluator(deployment, 1);
        SearchPreferences cautious = new SearchPreferences(
                3,
                SearchPreferences.Objective.ELECTIONS,
                List.of(),
                advisor(evaluator).preferences().profile());
        assertThat(Recommendation.simulated(new Advisor(evaluator, cautious))
                                .evaluation()
                                .verdict()
                        == Verdict.INVALID)
                .as("preferences do not decide on FIX: %s", deployment)
                .isEqualTo(verdict == Verdict.INVALID);
    }

    private static boolean keeps(Recommendation result) {
        return result.evaluation().verdict() == Verdict.VALID
                && result.advice().orElseThrow().decision() == Advice.Decision.KEEP;
    }

    /** Checks a setting, with failovers from another seed in place of real servers. */
    private static Evaluation check(TunedDeployment deployment, Timeouts setting) {
        ClusterModel model =
                deployment.conditions().model(setting, deployment.conditions().sync());
        int trials = 200;
        Times outages =
                FailoverStatistics.simulate(model, deployment.way(), trials, 2).served();
        IntStream millis = IntStream.range(0, trials).map(rank ->
                (int) outages.percentile(100 * (rank + 0.5) / trials).toMillis());
        return evaluate(new Evaluator(deployment, 2), measured(setting, millis, 0, Verdict.VALID));
    }

    private static List<Object> decision(Recommendation result) {
        return List.of(
                result.advice().orElseThrow().decision(),
                result.evaluation().setting(),
                result.evaluation().verdict());
    }

    private static Recommendation advise(TunedDeployment deployment) {
        return Recommendation.simulated(advisor(new Evaluator(deployment, 1)));
    }

    private static List<TunedDeployment.Limits> tighten(TunedDeployment.Limits limits) {
        Duration failover =
                limits.failover().orElse(Duration.ofSeconds(15)).multipliedBy(2).dividedBy(3);
        return List.of(
                new TunedDeployment.Limits(
                        Optional.of(failover),
                        limits.elections(),
                        true,
                        limits.writeLatency(),
                        limits.zoneLoss(),
                        limits.session()),
                new TunedDeployment.Limits(
                        limits.failover(),
                        limits.elections().map(most -> most / 4),
                        true,
                        limits.writeLatency().map(most -> most.dividedBy(2)),
                        limits.zoneLoss(),
                        limits.session()));
    }

    private static TunedDeployment with(TunedDeployment base, List<Spike> spikes, TunedDeployment.Limits limits) {
        return TunedDeployment.of(
                base.conditions(), base.current(), Observations.NONE, base.pause(), spikes, base.way(), limits);
    }

    private static TunedDeployment with(TunedDeployment base, Timeouts current) {
        return TunedDeployment.of(
                base.conditions(), current, Observations.NONE, base.pause(), base.spikes(), base.way(), base.limits());
    }

    private static Timeouts setting(Conditions conditions, int electionMillis) {
        Duration election = Duration.ofMillis(electionMillis);
        return new Timeouts(election.dividedBy(conditions.syncsInBackground() ? 4 : 10), election);
    }

    private static TunedDeployment generate(int seed, List<Conditions> networks) {
        SplittableRandom random = new SplittableRandom(seed);
        Conditions conditions = oneOf(random, networks);
        Timeouts current = setting(conditions, oneOf(random, ELECTION_MILLIS));
        List<Spike> spikes = Stream.of("300ms/10m", "1200ms/1h", "1s-3s/1h", "4s/2000h")
                .filter(any -> random.nextInt(5) == 0)
                .map(Spike::parse)
                .toList();
        TunedDeployment.Limits limits = new TunedDeployment.Limits(
                unlessZero(random.nextBoolean() ? 0 : random.nextInt(1_000, 15_000)),
                Optional.of(oneOf(random, List.of(0.2, 1.0, 1.0, 20.0))),
                true,
                unlessZero(oneOf(random, List.of(0, 0, 0, 50, 400))),
                random.nextInt(4) == 0 && !conditions.topology().isUniform(),
                Optional.empty());
        return TunedDeployment.of(
                conditions,
                current,
                Observations.NONE,
                unlessZero(oneOf(random, List.of(0, 0, 200, 700, 1500))),
                spikes,
                conditions.defaultLeaderFault(),
                limits);
    }

    private static <T> T oneOf(SplittableRandom random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
