package io.schism.nightly.internal.plan;

import io.schism.api.spi.client.ClientProgramProvider;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.base.InputException;
import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.input.Spelling;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Limits;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nightly.internal.plan.Matrix.Entry;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.format.TextFormat;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A {@code nightly.yaml}. Besides its own keys, it takes {@linkplain MatrixOptions#TEST_KEYS those of a test}: at the
 * top for all targets, or in one target. Immutable.
 *
 * <pre>{@code
 * targets:
 *   - {system: etcd, binary: "3.5"}
 *   - {system: ratis, set: {read: default}, weight: 2}
 * workloads: [store, register]
 * faults: [partition, kill@all, power]
 * max-p99: 2s
 * }</pre>
 *
 * @param path empty if there is no file
 * @param overrides the keys that the command line sets in the only target, which they add if there is none
 * @param switches the keys at the top that the command line sets to true
 */
public record MatrixFile(Optional<Path> path, String text, InputValue root, TestSpec overrides, List<String> switches) {
    private static final String FAIL_ON_NEW_HARM = "fail-on-new-harm";
    static final String COPY = "nightly.yaml";
    private static final String TARGETS = "targets";
    private static final List<String> OWN_KEYS =
            List.of(TARGETS, "workloads", "faults", "explore", "max-unknown", FAIL_ON_NEW_HARM, "waive");
    private static final double DEFAULT_MAX_UNKNOWN = 5;

    /**
     * Reads a matrix, without running any program that it names.
     *
     * @throws UsageException if the file is unreadable or invalid; the message names the line
     */
    static Matrix read(Plugins plugins, Optional<Path> file, TestSpec overrides, List<String> switches) {
        String text = file.map(TextFiles::read).orElse("");
        try {
            InputValue root = TextFormat.MATRIX.read(InputValue.parse(text));
            return new MatrixFile(file, text, root, overrides, switches)
                    .withSystem(plugins)
                    .matrix(plugins);
        } catch (InputException e) {
            throw in(file, e);
        }
    }

    /** Returns the matrix of the campaign in this directory. */
    public static Matrix of(Plugins plugins, CampaignDirectory directory) {
        return read(
                plugins, Optional.of(directory.path().resolve(COPY)).filter(Files::exists), TestSpec.EMPTY, List.of());
    }

    /**
     * Returns a copy that overrides the system of the only target, if that has none and its cluster names one. The
     * campaign's copy of the file then has it too.
     */
    private MatrixFile withSystem(Plugins plugins) {
        if (list(TARGETS).size() > 1 || states(0, TestKey.SYSTEM) || states(0, TestKey.CLIENT)) {
            return this;
        }
        TestSpec target = test(root, OWN_KEYS);
        for (InputValue only : list(TARGETS)) {
            target = target.overriddenBy(test(only, List.of("weight")));
        }
        Optional<String> system = NamedSystem.in(located(target.overriddenBy(overrides)), plugins);
        return new MatrixFile(path, text, root, overrides.withOptional(TestKey.SYSTEM, system), switches);
    }

    private Matrix matrix(Plugins plugins) {
        TestSpec written = test(root, OWN_KEYS);
        TestSpec common =
                switches.contains(TestKey.KEEP_SETTINGS.name()) ? written.with(TestKey.KEEP_SETTINGS, true) : written;
        List<InputValue> listed = list(TARGETS);
        if (listed.size() > 1 && !overrides.equals(TestSpec.EMPTY)) {
            throw root.get(TARGETS)
                    .invalid("has several entries, but "
                            + overrides.keys().get(0).option() + " is for one; remove the others");
        }
        List<Entry> targets = new ArrayList<>();
        for (InputValue target : listed) {
            int weight = target.find("weight")
                    .map(value -> value.number(Integer::valueOf))
                    .orElse(1);
            if (weight < 1) {
                throw target.get("weight").invalid("must be at least 1");
            }
            targets.add(entry(plugins, target, common.overriddenBy(test(target, List.of("weight"))), weight));
        }
        if (listed.isEmpty() && (selectsTarget(common) || !overrides.equals(TestSpec.EMPTY))) {
            targets.add(entry(plugins, root, common, 1));
        }
        double maxUnknown = root.find("max-unknown")
                .map(value -> Limits.percentage(value.text())
                        .orElseThrow(() -> value.invalid("is not a percentage; write it as 1% or 0.5%")))
                .orElse(DEFAULT_MAX_UNKNOWN);
        return new Matrix(
                common,
                List.copyOf(targets),
                names(list("workloads"), plugins::workload),
                names(list("faults"), fault -> lookUp(plugins.faults(), FaultLabel.parse(fault))).stream()
                        .map(fault -> FaultLabel.parse(fault).toString())
                        .toList(),
                root.find("explore").map(InputValue::isTrue),
                maxUnknown,
                switches.contains(FAIL_ON_NEW_HARM) || root.flag(FAIL_ON_NEW_HARM),
                new Requirements(
                        names(root.find("waive").map(InputValue::items).orElse(List.of()), Requirements::requireKnown)),
                this,
                plugins);
    }

    private static TestSpec test(InputValue mapping, List<String> ownKeys) {
        mapping.requireKeysAmong(
                Stream.concat(ownKeys.stream(), MatrixOptions.TEST_KEYS.stream().map(TestKey::name))
                        .toList());
        InputValue keys = mapping.without(ownKeys);
        TestSpec test = keys.members().isEmpty() ? TestSpec.EMPTY : TestFile.read(keys);
        for (TestKey<?> key : test.keys()) {
            if (Duration.ZERO.equals(test.get(key)) || (key.equals(TestKey.NODES) && test.get(TestKey.NODES) < 1)) {
                throw keys.get(key.name()).invalid("must be above zero");
            }
        }
        return test;
    }

    /** Returns whether a test has keys that cannot apply to every installed system and environment. */
    private static boolean selectsTarget(TestSpec test) {
        return !test.external().equals(TestSpec.EMPTY)
                || Stream.of(TestKey.SYSTEM, TestKey.ENV, TestKey.SET, TestKey.TARGET_NAME)
                        .anyMatch(test::has);
    }

    private Entry entry(Plugins plugins, InputValue target, TestSpec written, int weight) {
        TestSpec test = written.overriddenBy(overrides);
        test.find(TestKey.TARGET_NAME)
                .filter(name -> !name.matches("[A-Za-z0-9][\\w.-]*"))
                .ifPresent(name -> {
                    throw source(target, TestKey.TARGET_NAME)
                            .error("target-name (" + name
                                    + ") must be letters, digits, dots and dashes, such as our-fork");
                });
        if (test.has(TestKey.COMPOSE) && test.has(TestKey.NODES)) {
            throw source(target, TestKey.COMPOSE).error("compose defines the nodes; remove nodes");
        }
        Map<String, String> settings = new TreeMap<>(test.get(TestKey.SET));
        test.find(TestKey.CLIENT).ifPresent(client -> settings.put(ClientProgramProvider.SETTING, client));
        return new Entry(
                TestSpec.EMPTY
                        .with(TestKey.SYSTEM, source(target, TestKey.SYSTEM).interpret(() -> system(plugins, test)))
                        .with(TestKey.ENV, source(target, TestKey.ENV).interpret(() -> environment(plugins, test)))
                        .overriddenBy(test.without(TestKey.SYSTEM, TestKey.ENV, TestKey.CLIENT, TestKey.SET))
                        .withSettings(settings)
                        .withProgramSealed(),
                weight);
    }

    private static String system(Plugins plugins, TestSpec test) {
        if (test.has(TestKey.CLIENT)) {
            if (test.has(TestKey.SYSTEM) || !test.has(TestKey.COMPOSE)) {
                throw new UsageException("client replaces system and needs a cluster; set compose, and no system");
            }
            return plugins.systemForClientPrograms().name();
        }
        String name = test.find(TestKey.SYSTEM)
                .orElseThrow(() -> new UsageException("a target has no system; set system or --system to one of "
                        + String.join(", ", plugins.systemNames())));
        return plugins.findSystem(name)
                .orElseThrow(() -> new UsageException(
                        "system (" + name + ") is unknown" + Spelling.hint(name, plugins.systemNames())))
                .name();
    }

    private static String environment(Plugins plugins, TestSpec test) {
        boolean usesImages = test.has(TestKey.COMPOSE) || test.has(TestKey.IMAGE);
        EnvironmentProvider provider = test.find(TestKey.ENV)
                .map(plugins::environment)
                .orElseGet(usesImages ? plugins::environmentForContainers : plugins::defaultEnvironment);
        if (provider.placement() == Placement.ENDPOINTS) {
            throw new UsageException(
                    "a campaign starts its own clusters; test a running one with schism test --endpoints");
        }
        if (usesImages && provider.placement() != Placement.CONTAINERS) {
            throw new UsageException("compose and image need containers; remove env");
        }
        RunConfiguration.checkHosts(
                plugins,
                provider,
                test.get(TestKey.HOSTS),
                test.find(TestKey.NODES).orElse(1));
        return provider.name();
    }

    /** Rejects an empty list, which would unexpectedly select everything, as an omitted one does. */
    private List<InputValue> list(String key) {
        Optional<List<InputValue>> items = root.find(key).map(InputValue::items);
        if (items.filter(List::isEmpty).isPresent()) {
            throw root.get(key).invalid("is empty; omit it to test everything");
        }
        return items.orElse(List.of());
    }

    private static List<String> names(List<InputValue> items, Function<String, ?> lookUp) {
        for (InputValue item : items) {
            String name = item.text();
            var _ = item.interpret(() -> lookUp.apply(name));
        }
        return items.stream().map(InputValue::text).toList();
    }

    /** Returns the family or the variant with a label, or throws a {@link UsageException}. */
    public static Object lookUp(FaultCatalog catalog, FaultLabel label) {
        return label.variant().isEmpty()
                ? catalog.family(label.fault())
                : catalog.variant(label.fault(), label.variant());
    }

    /** Copies the file into the campaign's directory, with the keys from the command line. */
    public void write(CampaignDirectory directory) {
        if (!overrides.equals(TestSpec.EMPTY) || !switches.isEmpty()) {
            Map<Object, Object> all = new LinkedHashMap<>((Map<?, ?>) root.toJson());
            all.put(TextFormat.KEY, TextFormat.MATRIX.version());
            switches.forEach(key -> all.put(key, true));
            if (!overrides.equals(TestSpec.EMPTY)) {
                Map<Object, Object> target = new LinkedHashMap<>();
                list(TARGETS).forEach(only -> target.putAll((Map<?, ?>) only.toJson()));
                target.putAll(overrides.toMap());
                all.put(TARGETS, List.of(target));
            }
            directory.write(COPY, TestFile.sealed(Json.indented(all) + "\n")); // JSON is also YAML
        } else if (!text.isEmpty()) {
            directory.write(COPY, TestFile.sealed(text));
        }
    }

    /**
     * Returns a target with the paths of its cluster's files as seen from the working
     * directory. A file that exists only there is taken from there.
     */
    TestSpec located(TestSpec target) {
        TestSpec test = target;
        for (TestKey<String> key : MatrixOptions.CLUSTER_FILES) {
            if (path.isPresent() && test.has(key) && !overrides.has(key)) {
                Path written = Path.of(test.get(key));
                Path beside = path.get().resolveSibling(written);
                test = test.with(key, (Files.exists(beside) || !Files.exists(written) ? beside : written).toString());
            }
        }
        return test;
    }

    /** Returns whether the file or an option sets a key of a target, which is counted from 0. */
    boolean states(int target, TestKey<?> key) {
        return overrides.has(key)
                || root.find(key.name()).isPresent()
                || (!list(TARGETS).isEmpty()
                        && list(TARGETS).get(target).find(key.name()).isPresent());
    }

    /** Returns the name of the file in which an entry of a target's {@code set} stands; empty if an option gives it. */
    String fileOfSetting(String name) {
        return path.filter(_ -> !overrides.get(TestKey.SET).containsKey(name))
                .map(file -> String.valueOf(file.getFileName()))
                .orElse("");
    }

    /** Returns where a key of a target is written, or else the target. */
    private InputValue source(InputValue target, TestKey<?> key) {
        return overrides.has(key)
                ? InputValue.of(key.option(), overrides.get(key))
                : target.find(key.name()).or(() -> root.find(key.name())).orElse(target);
    }

    private InputValue source(int target, TestKey<?> key) {
        return source(list(TARGETS).isEmpty() ? root : list(TARGETS).get(target), key);
    }

    /** Returns an exception that names the line of a key of a target, which is counted from 0. */
    InputException invalid(int target, TestKey<?> key, String reason) {
        return in(path, source(target, key).error(reason));
    }

    /** Like {@link #invalid}, for one of the target's settings. */
    InputException invalidSetting(int target, String name, String reason) {
        InputValue settings = source(target, TestKey.SET);
        return in(path, settings.find(name).orElse(settings).error(reason));
    }

    private static InputException in(Optional<Path> file, InputException error) {
        return file.<InputException>map(name -> new UsageException(name + ", " + error.getMessage(), error))
                .orElse(error);
    }
}
