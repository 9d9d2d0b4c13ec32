package io.schism.distribution.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.schism.api.spi.system.Settings;
import io.schism.cli.Main;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.plan.Plan;
import io.schism.nightly.internal.baseline.BaselineFile;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.workloads.spi.catalog.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the command-line arguments of every known bug without starting a run. */
class KnownBugsTest {
    private static final BugCatalog BUGS = BugCatalog.of(Plugins.installed());

    @Test
    void namesAreUnique() {
        assertThat(BUGS.all()).extracting(KnownBug::id).doesNotHaveDuplicates();
    }

    @Test
    void entriesNameOnlyWhatExists() {
        BUGS.recognizable().forEach(bug -> BaselineFile.requireKnownNames(Plugins.installed(), BUGS, bug));
        assertThat(BUGS.all())
                .allSatisfy(
                        bug -> assertThat(Path.of("../..", bug.standalone())).exists());
    }

    @Test
    void everyAcceptedBugIsTiedToVersions() {
        assertThat(BUGS.baseline())
                .noneMatch(bug -> bug.affects("99.0.0") && bug.caveat("99.0.0").isEmpty());
    }

    @Test
    void noBugThatDisablesAServerHasAReproducerOrNamesItsTrigger() {
        assertThat(BUGS.all())
                .filteredOn(bug -> !bug.documented()
                        && bug.matches().stream()
                                .anyMatch(match ->
                                        match.anomaly().toString().matches(".*(crash|failed-restart|no-progress).*")))
                .isNotEmpty()
                .allMatch(bug ->
                        bug.reproducer().isEmpty() && bug.reproducerFile().isEmpty())
                .flatExtracting(KnownBug::matches)
                .allMatch(match -> match.after().isEmpty() && match.logged().isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"harness/systems/sofajraft, sofajraft", "examples/jgroups-raft, jgroups-store"})
    void listsOfOtherPluginsAreValid(String plugin, String system) throws IOException {
        assertThat(KnownBug.parse(Files.readString(
                        Path.of("../..", plugin, "src/main/resources/META-INF/schism/bugs", system + ".yaml"))))
                .isNotEmpty();
    }

    @ParameterizedTest
    @MethodSource("commandLines")
    void argumentsAreValid(String name, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of("test"));
        command.addAll(arguments);
        assertThatCode(() -> Main.commandLineFor(command).parseArgs(command.toArray(new String[0])))
                .as(name)
                .doesNotThrowAnyException();
        Map<String, String> settings = new HashMap<>();
        for (int i = 0; i + 1 < arguments.size(); i++) {
            String value = arguments.get(i + 1);
            switch (arguments.get(i)) {
                case "--workload" -> assertThat(Workloads.named(value).name()).isEqualTo(value);
                case "--faults" -> FaultCatalog.standard().parse(value);
                case "--plan" -> assertPlanIsValid(Path.of(value));
                case "--set" ->
                    settings.put(value.substring(0, value.indexOf('=')), value.substring(value.indexOf('=') + 1));
                default -> {}
            }
        }
        String system = arguments.get(arguments.indexOf("--system") + 1);
        Settings.of(Plugins.installed().system(system).parameters(), settings);
    }

    @Test
    void plansOfOtherPluginsAreValid() throws IOException {
        List<Path> plans = new ArrayList<>();
        for (String plugin : List.of("harness/systems/sofajraft", "examples/jgroups-raft")) {
            try (Stream<Path> files =
                    Files.list(Path.of("../..", plugin, "src/main/resources/META-INF/schism/plans"))) {
                files.forEach(plans::add);
            }
        }

        assertThat(plans).isNotEmpty();
        for (Path plan : plans) {
            assertPlanIsValid(plan);
        }
    }

    private static List<Object[]> commandLines() {
        List<Object[]> commandLines = new ArrayList<>();
        BUGS.all()
                .forEach(bug -> bug.reproducer().ifPresent(test -> {
                    commandLines.add(new Object[] {bug.id(), withoutInlinePlan(test)});
                    bug.control()
                            .ifPresent(control -> commandLines.add(
                                    new Object[] {bug.id() + ", control", withoutInlinePlan(test.overriddenBy(control))
                                    }));
                }));
        return commandLines;
    }

    private static void assertPlanIsValid(Path file) {
        Plan plan = Replayer.testOfPlan(Plugins.installed(), file)
                .inlinePlan()
                .orElseThrow()
                .plan();
        assertThat(plan.faults()).isNotEmpty();
        FaultCatalog.standard().check(plan);
    }

    private static List<String> withoutInlinePlan(TestSpec test) {
        return (test.inlinePlan().isPresent() ? test.without(TestKey.PLAN) : test).arguments();
    }
}
