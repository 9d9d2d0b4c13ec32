package io.schism.distribution;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.Architectures.LayeredArchitecture;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Enforces the dependency rules of docs/architecture.md within modules. Maven enforces the rules between modules. */
@Tag("ci")
class ArchitectureTest {
    static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("io.schism");

    private static final String[] COMMAND_LINE = {"io.schism.cli..", "io.schism.*.internal.command.."};

    /** The readers and writers of stored records outside the {@code store} and {@code format} packages. */
    private static final String READERS_AND_WRITERS =
            ".*\\.(BaselineFile|CallerFormats|CampaignSummary|CampaignJob\\$Assignment|CampaignRow"
                    + "|CampaignFindings|FailureTally"
                    + "|CampaignIndex|CampaignShard|EarlierChecks|InjectedFault|LostNights|PlanFormats|Recordings|ReferenceTrials\\$Choice|RunProcess\\$StartedRun"
                    + "|RemoteShards|ResultFile|StoredPlan|TrialLog|TrialRunner|TuneReport|TuningRow)(\\$.*)?";

    /** The packages of {@code nightly}. Each may use only those before it. */
    private static final List<String> NIGHTLY_LAYERS = List.of(
            "format",
            "store",
            "canary",
            "assess",
            "report",
            "process",
            "plan",
            "baseline",
            "replay",
            "shrink",
            "budget",
            "triage",
            "execute",
            "shard",
            "kubernetes",
            "command");

    private static final String ENGINE = "io.schism.lockstep.spi.engine";

    /** The packages of the lock-step engine, likewise. */
    private static final List<String> ENGINE_LAYERS =
            List.of("log", "embedded", "workspace", "cluster", "checks", "steps", "episode", "pool");

    @Test
    void packagesOfNightlyUseOnlyLowerOnes() {
        checkLayers("io.schism.nightly.internal.", NIGHTLY_LAYERS);
    }

    @Test
    void packagesOfTheLockStepEngineUseOnlyLowerOnes() {
        checkLayers(ENGINE + ".", ENGINE_LAYERS);
    }

    private static void checkLayers(String prefix, List<String> names) {
        LayeredArchitecture layers = layeredArchitecture().consideringOnlyDependenciesInLayers();
        for (String name : names) {
            layers = layers.layer(name).definedBy(prefix + name);
        }
        for (int i = 0; i < names.size(); i++) {
            layers = layers.whereLayer(names.get(i))
                    .mayOnlyAccessLayers(names.subList(0, i + 1).toArray(String[]::new));
        }
        layers.ensureAllClassesAreContainedInArchitecture()
                .check(CLASSES.that(JavaClass.Predicates.resideInAPackage(prefix + ".")));
    }

    @Test
    void theLockStepEngineHasOneOwnerAndNoClassCycle() {
        JavaClasses engine = CLASSES.that(inPackages(ENGINE + ".."));

        slices().assignedFrom(new SlicePerClass()).should().beFreeOfCycles().check(engine);
        noFields()
                .that()
                .areDeclaredInClassesThat(inPackages(ENGINE + ".cluster", ENGINE + ".log"))
                .and()
                .areNotStatic()
                .and()
                .doNotHaveModifier(JavaModifier.SYNTHETIC)
                .should()
                .notBePrivate()
                .check(engine);
        noClasses()
                .that(inPackages(ENGINE + ".steps"))
                .should()
                .dependOnClassesThat(inPackages(ENGINE + ".checks"))
                .check(engine);
        noClasses()
                .that(inPackages(ENGINE + ".checks"))
                .should()
                .accessTargetWhere(calls(".*\\.(SteppedCluster|ClientInputs|StoreInputs)\\..*"))
                .check(engine);
    }

    @ParameterizedTest
    @EnumSource
    void holds(Rule rule) {
        rule.rule.get().check(CLASSES);
    }

    private enum Rule {
        ONLY_THE_HARNESS_KNOWS_WHAT_RUNS(() -> noClasses()
                .that()
                .resideInAnyPackage(
                        "io.schism.base..",
                        "io.schism.checkers..",
                        "io.schism.nemesis..",
                        "io.schism.workloads..",
                        "io.schism.results..",
                        "io.schism.api..",
                        "io.schism.statemachine..")
                .should()
                .dependOnClassesThat(inPackages(
                        "com.github.dockerjava..",
                        "org.testcontainers..",
                        "org.apache.ratis..",
                        "shaded.schism.io.etcd..",
                        "shaded.schism.io.grpc..",
                        "picocli.."))),
        // The user's project provides these libraries, and may have none of them.
        ONLY_THE_ANNOTATIONS_NEED_JUNIT(() -> onlyIn(List.of("io.schism.junit.."), "org.junit..", "org.opentest4j..")),
        ONLY_DOCKER_NEEDS_TESTCONTAINERS(
                () -> onlyIn(List.of("io.schism.docker.."), "org.testcontainers..", "com.github.dockerjava..")),
        ONLY_OWNED_RESOURCES_REMOVES_FROM_AN_ENGINE(() -> noClasses()
                .that()
                .doNotHaveFullyQualifiedName("io.schism.docker.internal.owned.OwnedResources")
                .should()
                .accessTargetWhere(calls("com\\.github\\.dockerjava\\..*\\.(remove\\w+Cmd|pruneCmd|withAutoRemove)"
                        + "|org\\.testcontainers\\..*(Container|Network|Startable)\\.(stop|close)"
                        + "|org\\.testcontainers\\..*ResourceReaper\\..*"))),
        // Its global client may lead to another engine than the one that the user has named.
        ONLY_ONE_CLASS_ASKS_TESTCONTAINERS_FOR_AN_ENGINE(() -> noClasses()
                .that()
                .doNotHaveFullyQualifiedName("io.schism.docker.internal.TestcontainersEngine")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("org.testcontainers.DockerClientFactory")),
        // TextFiles decodes a user's file, limits its length, and names the cause of a failure.
        PARSERS_OF_USERS_FILES_LEAVE_READING_TO_TEXT_FILES(() -> noClasses()
                .that(DescribedPredicate.<JavaClass>describe(
                        "parse a user's file",
                        type -> type.getMethodCallsFromSelf().stream()
                                .anyMatch(calls("io\\.schism\\..*\\.((InputValue|KnownBug|ScenarioParser)\\.parse(All)?"
                                        + "|YamlText\\.load(Untyped)?|Configuration\\.read)"))))
                .should()
                .accessTargetWhere(
                        calls("java\\.nio\\.file\\.Files\\.(readString|readAllLines|lines|newBufferedReader)"))),
        // These throw if another program's JSON has a value of an unexpected type, unless they are given a default.
        CONVERSIONS_OF_JSON_HAVE_A_DEFAULT(() -> noClasses()
                .should()
                .accessTargetWhere(calls(
                                ".*\\.jackson\\..*Node\\.(as(String|Boolean|Int|Long|Double)|findValuesAsString)")
                        .and(DescribedPredicate.describe(
                                "without a default",
                                access -> access.getName().startsWith("find")
                                        || access.getTarget().getFullName().endsWith("()"))))),
        ONLY_RAFT_LIBRARIES_NEED_SLF4J(
                () -> onlyIn(List.of("io.schism.ratis..", "io.schism.sofajraft.."), "org.slf4j..")),
        ONLY_MAIN_EXITS(() -> noClasses()
                .that(not(named("io.schism.cli.Main")))
                .and()
                // These are the main classes of nodes.
                .doNotHaveFullyQualifiedName("io.schism.kraft.internal.node.ControllerMain")
                .and()
                .doNotHaveFullyQualifiedName("io.schism.sofajraft.spi.JraftLauncher")
                .should()
                .callMethod(System.class, "exit", int.class)),
        // The standard streams of an embedded node lead to its own log.
        ONLY_THE_COMMAND_LINE_PRINTS(() -> noClasses()
                .that()
                .resideOutsideOfPackages(COMMAND_LINE)
                .and()
                .doNotImplement("io.schism.lockstep.EmbeddedNode")
                .and()
                // The standard streams of a node are its log.
                .doNotHaveFullyQualifiedName("io.schism.ratis.spi.node.NodeLogging")
                .and()
                .doNotHaveFullyQualifiedName("io.schism.kraft.internal.node.ControllerMain")
                .and()
                .doNotHaveFullyQualifiedName("io.schism.sofajraft.spi.ObservedStateMachine")
                .and()
                // This check has no run directory in which to say what it left out.
                .doNotHaveFullyQualifiedName("io.schism.api.application.StandaloneCheck")
                .and()
                // The report of a passing test is rarely opened.
                .doNotHaveFullyQualifiedName("io.schism.core.spi.verdict.PassedTest")
                .and()
                // The choice of a binary that the user did not name must show in JUnit too, which has no progress log.
                .doNotHaveFullyQualifiedName("io.schism.etcd.internal.release.EtcdRelease")
                .should()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")),
        NOTHING_DEPENDS_ON_THE_COMMAND_LINE(() -> noClasses()
                .that()
                .resideOutsideOfPackages(COMMAND_LINE)
                .should()
                .dependOnClassesThat(inPackages(COMMAND_LINE))),
        THE_SIMULATION_CAN_BE_USED_ALONE(() -> noClasses()
                .that()
                .resideInAPackage("io.schism.simulation..")
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages("io.schism.simulation..", "java..", "org.jspecify..")),
        ONLY_READERS_AND_WRITERS_USE_STORED_RECORDS(() -> noClasses()
                .that()
                .resideOutsideOfPackages("io.schism..format", "io.schism..store")
                .and()
                .haveNameNotMatching(READERS_AND_WRITERS)
                .should()
                .dependOnClassesThat(storedRecords())),
        STORED_RECORDS_HOLD_NO_TYPE_OF_THE_PROGRAM(() -> noFields()
                .that()
                .areDeclaredInClassesThat(storedRecords())
                .and()
                .areNotStatic()
                .should(ArchCondition.from(DescribedPredicate.<JavaField>describe(
                        "hold a type of the program",
                        field -> field.getAllInvolvedRawTypes().stream()
                                .map(JavaClass::getPackageName)
                                .anyMatch(name -> name.startsWith("io.schism.") && !name.endsWith(".format")))))),
        POLICIES_RETURN_THEIR_CHOICE(() -> noClasses()
                .that()
                .resideInAPackage("io.schism.explore.internal.policy")
                .and()
                .haveNameNotMatching(
                        ".*\\.(ChoicePlayer|PolicyView|RandomEpisode|SequentialScript|LockStepScenario)(\\$.*)?")
                .should()
                .accessTargetWhere(calls(".*\\.(Stepper|ChoicePlayer)\\..*"))),
        ONLY_THE_JUDGE_MAKES_A_RESULT(() -> noClasses()
                .that()
                .doNotHaveFullyQualifiedName("io.schism.api.spi.verdict.Judge")
                .should()
                .callConstructorWhere(DescribedPredicate.describe(
                        "makes a Result",
                        call -> call.getTargetOwner().getName().equals("io.schism.results.spi.result.Result")))),
        PACKAGES_HAVE_NO_CYCLES(
                () -> slices().assignedFrom(new SlicePerPackage()).should().beFreeOfCycles()),
        OPTIONAL_CAPABILITIES_ARE_INTERFACES(() -> noMethods()
                .that()
                .areDeclaredInClassesThat()
                .areInterfaces()
                .and()
                .doNotHaveModifier(JavaModifier.STATIC)
                .and()
                .arePublic()
                .and()
                // It throws only if a session lacks a capability.
                .doNotHaveFullName(
                        "io.schism.workloads.SessionWorkload.open(io.schism.workloads.client.SessionFactory, int)")
                .should(ArchCondition.from(DescribedPredicate.<JavaMethod>describe(
                        "create an exception in a default method",
                        // By name, because archunit.properties leaves the supertypes of JDK classes unresolved.
                        method -> method.getConstructorCallsFromSelf().stream()
                                .anyMatch(
                                        call -> call.getTargetOwner().getName().matches(".*(Exception|Error)")))))),
        NOTHING_IS_NAMED_AFTER_ITS_SHAPE(() -> noClasses()
                .should()
                .resideInAnyPackage("..util..", "..utils..", "..common..", "..helper..", "..helpers..", "..manager.."));

        private final Supplier<ArchRule> rule;

        Rule(Supplier<ArchRule> rule) {
            this.rule = rule;
        }
    }

    /** Matches calls and method references by their class and method name, joined with a dot. */
    private static DescribedPredicate<JavaAccess<?>> calls(String regex) {
        Pattern pattern = Pattern.compile(regex);
        Map<String, Boolean> matches = new HashMap<>();
        return DescribedPredicate.describe(
                "the target matches " + regex,
                access -> matches.computeIfAbsent(
                        access.getTargetOwner().getName() + "." + access.getName(),
                        target -> pattern.matcher(target).matches()));
    }

    /** Matches each package once, instead of once for every dependency on it. */
    private static DescribedPredicate<JavaClass> inPackages(String... packages) {
        DescribedPredicate<JavaClass> resides = JavaClass.Predicates.resideInAnyPackage(packages);
        Map<String, Boolean> matches = new HashMap<>();
        return DescribedPredicate.describe(
                resides.getDescription(),
                type -> matches.computeIfAbsent(type.getPackageName(), _ -> resides.test(type)));
    }

    /** Does the same as {@code matching("io.schism.(**)")}, which compiles its pattern for every dependency. */
    private static final class SlicePerPackage implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            String name = type.getPackageName();
            return name.startsWith("io.schism.") ? SliceIdentifier.of(name) : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "the packages of io.schism";
        }
    }

    /** Counts a nested class as its outermost one, and a permitted subtype as its sealed interface. */
    private static final class SlicePerClass implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            if (!type.getName().startsWith(ENGINE)) {
                return SliceIdentifier.ignore();
            }
            Class<?> outermost = type.reflect().getNestHost();
            return SliceIdentifier.of(Stream.of(outermost.getInterfaces())
                    .filter(Class::isSealed)
                    .findFirst()
                    .orElse(outermost)
                    .getSimpleName());
        }

        @Override
        public String getDescription() {
            return "the classes of " + ENGINE;
        }
    }

    private static DescribedPredicate<JavaClass> storedRecords() {
        return JavaClass.Predicates.resideInAPackage("io.schism..format")
                .and(JavaClass.Predicates.RECORDS.or(JavaClass.Predicates.INTERFACES));
    }

    private static ArchRule onlyIn(List<String> packages, String... libraries) {
        return noClasses()
                .that()
                .resideOutsideOfPackages(packages.toArray(String[]::new))
                .should()
                .dependOnClassesThat(inPackages(libraries));
    }

    private static DescribedPredicate<JavaClass> named(String name) {
        return JavaClass.Predicates.equivalentTo(byName(name));
    }

    private static Class<?> byName(String name) {
        try {
            return Class.forName(name, false, ArchitectureTest.class.getClassLoader());
        } catch (ClassNotFoundException missing) {
            throw new AssertionError(
                    name + " is gone; this rule must name the class with the one System.exit", missing);
        }
    }
}
