package io.schism.harness;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Enforces the dependency rules of docs/architecture.md within modules. Maven enforces the rules between modules. */
class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("io.schism");

    @ParameterizedTest
    @EnumSource
    void holds(Rule rule) {
        rule.rule.get().check(CLASSES);
    }

    private enum Rule {
        CHECKERS_DEPEND_ON_NO_OTHER_MODULE(() -> noClasses()
                .that()
                .resideInAPackage("io.schism.checkers..")
                .should()
                .dependOnClassesThat(
                        resideInAPackage("io.schism..").and(not(resideInAPackage("io.schism.checkers.."))))),
        NEMESIS_DEPENDS_ON_NO_OTHER_MODULE(() -> noClasses()
                .that()
                .resideInAPackage("io.schism.nemesis..")
                .should()
                .dependOnClassesThat(
                        resideInAPackage("io.schism..").and(not(resideInAPackage("io.schism.nemesis.."))))),
        RESULTS_DO_NOT_DEPEND_ON_WORKLOADS(() -> noClasses()
                .that()
                .resideInAPackage("io.schism.results..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.schism.workloads..", "io.schism.harness..")),
        WORKLOADS_DO_NOT_DEPEND_ON_RESULTS_OR_NEMESIS(() -> noClasses()
                .that()
                .resideInAPackage("io.schism.workloads..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.schism.results..", "io.schism.nemesis..", "io.schism.harness..")),
        ONLY_THE_HARNESS_KNOWS_WHAT_RUNS(() -> noClasses()
                .that()
                .resideOutsideOfPackage("io.schism.harness..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "com.github.dockerjava..",
                        "org.testcontainers..",
                        "org.apache.ratis..",
                        "io.etcd..",
                        "io.grpc..",
                        "picocli..")),
        ONLY_MAIN_EXITS(() -> noClasses()
                .that(not(named("io.schism.harness.commands.Main")))
                .should()
                .callMethod(System.class, "exit", int.class)),
        ONLY_THE_COMMAND_LINE_PRINTS(() -> noClasses()
                .that()
                .resideOutsideOfPackage("io.schism.harness.commands..")
                .should()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")),
        NOTHING_DEPENDS_ON_THE_COMMAND_LINE(() -> noClasses()
                .that()
                .resideOutsideOfPackage("io.schism.harness.commands..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.schism.harness.commands..")),
        THE_SIMULATION_CAN_BE_USED_ALONE(() -> noClasses()
                .that()
                .resideInAPackage("io.schism.harness.simulation..")
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages("io.schism.harness.simulation..", "java..", "org.jspecify..")),
        HARNESS_PACKAGES_ARE_LAYERED(ArchitectureTest::layering),
        PACKAGES_HAVE_NO_CYCLES(() -> slices().matching("io.schism.(*).(**)")
                .should()
                .beFreeOfCycles()
                // These two are in the api module, below the rest of their package.
                .ignoreDependency(
                        DescribedPredicate.alwaysTrue(),
                        named("io.schism.harness.custom.ClusterClient")
                                .or(named("io.schism.harness.custom.NotAppliedException")))),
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

    /** Each harness package may depend only on the packages that follow it in this list. */
    private static ArchRule layering() {
        List<String> rooms = Stream.of(
                        "commands", "lessons", "play", "tuning", "campaign", "custom", "run", "recognition", "bugs")
                .map(room -> "io.schism.harness." + room + "..")
                .toList();
        List<ArchRule> rules = new ArrayList<>();
        for (int i = 1; i < rooms.size(); i++) {
            rules.add(noClasses()
                    .that()
                    .resideInAPackage(rooms.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(rooms.subList(0, i).toArray(String[]::new)));
        }
        return CompositeArchRule.of(rules);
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
