package io.schism.results.spi.spec;

import io.schism.base.InputException;
import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.input.Spelling;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.UsageException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonCreator;
import shaded.schism.com.fasterxml.jackson.annotation.JsonValue;

/**
 * A test as plain data: the values of some {@link TestKey}s. It holds what was asked for; a run fills in the defaults
 * and checks the names against the installed plug-ins. Keys keep the order in which they were set, which equality
 * ignores. It holds {@linkplain Secrets references} in place of secrets. Immutable.
 *
 * <pre>{@code
 * TestSpec test = TestSpec.EMPTY.with(TestKey.SYSTEM, "etcd").with(TestKey.NODES, 3);
 * test.equals(TestSpec.parse("--nodes 3 --system etcd")); // true
 * }</pre>
 *
 * @see TestFile
 */
public final class TestSpec {

    /** The prefix of a name that refers to something bundled with Schism or a plug-in, instead of a file. */
    public static final String BUILTIN = "builtin:";

    /** The prefix of an item of {@link TestKey#WITHOUT} that names an entry of {@link TestKey#SET}. */
    public static final String SETTING = "set:";

    /** The test in which every key has its default. */
    public static final TestSpec EMPTY = new TestSpec(Map.of());

    private final Map<TestKey<?>, Binding<?>> bindings;

    private TestSpec(Map<TestKey<?>, Binding<?>> bindings) {
        this.bindings = bindings;
    }

    /**
     * Parses options of {@code schism test} that are separated by spaces, without quoting.
     *
     * @throws InputException if an option is unknown or its value is malformed
     */
    public static TestSpec parse(String options) {
        Map<TestKey<?>, List<String>> arguments = new LinkedHashMap<>();
        Iterator<String> words = Stream.of(options.split(" ", -1))
                .filter(word -> !word.isEmpty())
                .iterator();
        while (words.hasNext()) {
            String[] word = words.next().split("=", 2);
            TestKey<?> key = option(word[0]);
            boolean isSwitch = key.syntax() == TestKey.Syntax.SWITCH;
            if (word.length == 1 && !isSwitch && !words.hasNext()) {
                throw new UsageException(key.option() + " has no value; add one");
            }
            arguments
                    .computeIfAbsent(key, first -> new ArrayList<>())
                    .add(word.length > 1 ? word[1] : isSwitch ? "true" : words.next());
        }
        return ofArguments(arguments);
    }

    private static TestKey<?> option(String name) {
        List<TestKey<?>> options =
                TestKey.all().stream().filter(TestKey::isOption).toList();
        return options.stream()
                .filter(key -> key.option().equals(name))
                .findFirst()
                .orElseThrow(() -> new UsageException("there is no option " + name
                        + Spelling.hint(
                                name, options.stream().map(TestKey::option).toList())));
    }

    /**
     * Returns the test that a command line describes.
     *
     * @param arguments the argument of each occurrence of each option; {@code true} or {@code false} for a switch
     * @throws InputException if a value is malformed; the message names the option
     */
    public static TestSpec ofArguments(Map<TestKey<?>, List<String>> arguments) {
        return of(arguments.entrySet().stream().map(option -> Binding.parse(option.getKey(), option.getValue())));
    }

    /**
     * The inverse of {@link #toMap}. Ignores members that are null or not keys.
     *
     * @throws InputException if a value is malformed
     */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static TestSpec fromMap(Map<?, ?> json) {
        return read(InputValue.of("a test", json));
    }

    static TestSpec read(InputValue mapping) {
        List<Binding<?>> all = new ArrayList<>();
        mapping.members()
                .forEach((name, input) -> TestKey.named(name).ifPresent(key -> all.add(Binding.read(key, input))));
        return of(all.stream());
    }

    /** A later binding replaces an earlier one. An empty list or map is the same as none. */
    private static TestSpec of(Stream<Binding<?>> all) {
        Map<TestKey<?>, Binding<?>> bindings = new LinkedHashMap<>();
        all.forEachOrdered(binding -> bindings.put(binding.key(), binding));
        bindings.values().removeIf(Binding::isEmpty);
        return new TestSpec(bindings);
    }

    /** Returns the keys that are set. */
    public List<TestKey<?>> keys() {
        return List.copyOf(bindings.keySet());
    }

    /** Returns whether a key is set. */
    public boolean has(TestKey<?> key) {
        return bindings.containsKey(key);
    }

    /** Returns the value of a key if it is set, without falling back to its default. */
    @SuppressWarnings("unchecked") // a binding is stored under its own key
    public <T> Optional<T> find(TestKey<T> key) {
        return Optional.ofNullable((Binding<T>) bindings.get(key)).map(Binding::value);
    }

    /**
     * Returns the value of a key, or else its {@linkplain TestKey#defaultValue default}.
     *
     * @throws UsageException if there is neither
     */
    public <T> T get(TestKey<T> key) {
        return find(key)
                .or(key::defaultValue)
                .orElseThrow(() -> new UsageException("the test has no " + key + "; set it"));
    }

    /**
     * Returns a copy in which a key has this value.
     *
     * @throws InputException if a test file could not hold the value, such as a negative duration
     */
    public <T> TestSpec with(TestKey<T> key, T value) {
        Binding<?> copied =
                Binding.read(key, InputValue.of(key.option(), key.type().write(value)));
        return of(Stream.concat(bindings.values().stream(), Stream.of(copied)));
    }

    /** Returns a copy in which a key has this value, unless it is already set. */
    public <T> TestSpec withDefault(TestKey<T> key, T value) {
        return has(key) ? this : with(key, value);
    }

    /** Returns a copy in which a key has this value, if there is one. */
    public <T> TestSpec withOptional(TestKey<T> key, Optional<T> value) {
        return value.map(present -> with(key, present)).orElse(this);
    }

    /** Returns a copy in which every key that has a default is set. */
    public TestSpec withDefaults() {
        TestSpec complete = this;
        for (TestKey<?> key : TestKey.all()) {
            complete = complete.withOwnDefault(key);
        }
        return complete;
    }

    private <T> TestSpec withOwnDefault(TestKey<T> key) {
        return has(key) ? this : withOptional(key, key.defaultValue());
    }

    /** Returns a copy with further entries in {@link TestKey#SET}, which replace those of the same name. */
    public TestSpec withSettings(Map<String, String> settings) {
        Map<String, String> all = new LinkedHashMap<>(get(TestKey.SET));
        all.putAll(settings);
        return with(TestKey.SET, all);
    }

    /**
     * Returns a copy that {@linkplain Secrets#sealGiven hides the arguments} of its client program. A test that was
     * stored with them keeps them, because the ids of its failures depend on them.
     */
    public TestSpec withProgramSealed() {
        Map<String, String> settings = new LinkedHashMap<>(get(TestKey.SET));
        settings.replaceAll(Secrets::sealGiven);
        return withSettings(settings)
                .withOptional(
                        TestKey.CLIENT,
                        find(TestKey.CLIENT).map(client -> Secrets.sealGiven(TestKey.CLIENT.name(), client)));
    }

    /** Returns a copy whose faults are only those of a plan. */
    public TestSpec withPlan(FaultPlan plan) {
        return overriddenBy(EMPTY.with(TestKey.PLAN, plan));
    }

    /** Returns the plan, if it is part of the test. */
    public Optional<FaultPlan.Inline> inlinePlan() {
        return find(TestKey.PLAN).filter(FaultPlan.Inline.class::isInstance).map(FaultPlan.Inline.class::cast);
    }

    /**
     * Returns whether steps or a case drive the cluster, in place of a workload and faults. Only a replay runs such a
     * test.
     */
    public boolean isScripted() {
        return has(TestKey.STEPS) || has(TestKey.CASE);
    }

    /** Returns whether it lists steps for lock-step. Those of a case belong to the Raft lab, which runs in real time. */
    public boolean isSchedule() {
        return has(TestKey.STEPS) && !has(TestKey.CASE);
    }

    /**
     * Rejects the keys that a command would ignore.
     *
     * @param where ends the message, such as {@code in lock-step}
     * @throws UsageException if any other key is set
     */
    public void requireOnly(String where, TestKey<?>... supported) {
        List<TestKey<?>> others = without(supported).keys();
        if (!others.isEmpty()) {
            throw new UsageException(others.get(0) + " has no effect " + where + "; remove it");
        }
    }

    /**
     * Returns what a replay takes from a test that the user may not trust. Each key that names a program, a file or a
     * host is removed, and listed under {@link TestKey#NEEDS}. The caller must check the settings.
     */
    public TestSpec untrusted() {
        TestSpec test = only(key -> !key.is(TestKey.Trait.OPERATIONAL));
        List<String> needs = Stream.concat(
                        get(TestKey.NEEDS).stream(),
                        test.external().keys().stream().map(TestKey::name))
                .distinct()
                .toList();
        return test.differenceFrom(test.external()).with(TestKey.NEEDS, needs);
    }

    /** Returns a copy without these keys. */
    public TestSpec without(TestKey<?>... keys) {
        return only(key -> !List.of(keys).contains(key));
    }

    /** Returns a copy with only the selected keys. */
    public TestSpec only(Predicate<TestKey<?>> selected) {
        return of(bindings.values().stream().filter(binding -> selected.test(binding.key())));
    }

    /**
     * Returns a copy with the values of another test, as options override a file. Settings are merged by name, apart
     * from those that the other test is {@linkplain TestKey#WITHOUT without}. A plan replaces all other keys about
     * faults, and {@code faults}, {@code scenarios} and {@code plan} replace each other.
     */
    public TestSpec overriddenBy(TestSpec overrides) {
        TestSpec kept = this;
        if (overrides.has(TestKey.PLAN)) {
            kept = only(key -> key.section() != TestKey.Section.FAULTS);
        } else if (overrides.has(TestKey.FAULTS) || overrides.has(TestKey.SCENARIOS)) {
            kept = without(TestKey.PLAN, TestKey.FAULTS, TestKey.SCENARIOS);
        }
        Map<String, String> settings = new LinkedHashMap<>(get(TestKey.SET));
        settings.keySet().removeIf(name -> overrides.get(TestKey.WITHOUT).contains(SETTING + name));
        kept = kept.with(TestKey.SET, settings);
        return of(Stream.concat(
                        kept.bindings.values().stream(), overrides.without(TestKey.SET).bindings.values().stream()))
                .withSettings(overrides.get(TestKey.SET));
    }

    /** Returns the keys and settings that another test lacks or gives another value. */
    public TestSpec differenceFrom(TestSpec other) {
        Map<String, String> settings = new LinkedHashMap<>(get(TestKey.SET));
        settings.entrySet().removeAll(other.get(TestKey.SET).entrySet());
        return only(key -> !Objects.equals(bindings.get(key), other.bindings.get(key)))
                .with(TestKey.SET, settings);
    }

    /**
     * Returns the keys whose values name a program, a file, an image or a host. Settings are not among them, because
     * only their system knows what they mean.
     */
    public TestSpec external() {
        return of(bindings.values().stream().filter(Binding::isExternal));
    }

    /** Returns those of the {@link #external} keys that say what the nodes run, and where. */
    public TestSpec programsAndHosts() {
        return external().only(key -> key.section() == TestKey.Section.CLUSTER);
    }

    /**
     * Checks that the user has given each option that this test lists under {@link TestKey#NEEDS}.
     *
     * @throws UsageException if one is missing
     */
    public void requireNeedsIn(TestSpec given) {
        for (String name : get(TestKey.NEEDS)) {
            if (TestKey.named(name).filter(given::has).isEmpty()) {
                throw new UsageException("the test needs --" + name + ", which a reproducer takes only from you; add --"
                        + name + " VALUE");
            }
        }
    }

    /** Returns a copy whose paths are absolute, taking relative ones to start in a directory. */
    public TestSpec resolvedAgainst(Path directory) {
        return of(bindings.values().stream().map(binding -> binding.resolve(directory.toAbsolutePath())));
    }

    /** Returns the values by name, as JSON values. */
    @JsonValue
    public Map<String, Object> toMap() {
        Map<String, Object> json = new LinkedHashMap<>();
        bindings.forEach((key, binding) -> json.put(key.name(), binding.json()));
        return json;
    }

    /**
     * Returns the options of {@code schism test} that describe this test, without the keys that only files have.
     *
     * @throws IllegalStateException if the test has an {@linkplain #inlinePlan inline plan}
     */
    public List<String> arguments() {
        return bindings.values().stream()
                .filter(binding -> binding.key().isOption())
                .flatMap(Binding::arguments)
                .toList();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TestSpec test && bindings.equals(test.bindings);
    }

    @Override
    public int hashCode() {
        return toMap().hashCode();
    }

    @Override
    public String toString() {
        return toMap().toString();
    }

    private record Binding<T>(TestKey<T> key, T value) {
        Binding {
            value = sealed(key, value);
        }

        @SuppressWarnings("unchecked") // the key determines the type
        private static <T> T sealed(TestKey<T> key, T value) {
            if (key.equals(TestKey.SET) || key.equals(TestKey.SET_BOTH)) {
                return (T) Collections.unmodifiableMap(Secrets.seal((Map<String, String>) value));
            }
            if (key.equals(TestKey.ARG)) {
                return (T) Secrets.sealArguments((List<String>) value);
            }
            return key.equals(TestKey.CLIENT) ? (T) Secrets.seal(key.name(), (String) value) : value;
        }

        static <T> Binding<T> read(TestKey<T> key, InputValue input) {
            return new Binding<>(key, key.type().read(input));
        }

        static <T> Binding<T> parse(TestKey<T> key, List<String> arguments) {
            return new Binding<>(key, key.type().parse(key.option(), arguments));
        }

        boolean isEmpty() {
            return (value instanceof List<?> list && list.isEmpty())
                    || (value instanceof Map<?, ?> map && map.isEmpty());
        }

        boolean isExternal() {
            return key.is(TestKey.Trait.EXTERNAL) && !key.type().isSelfContained(value);
        }

        Binding<T> resolve(Path directory) {
            return new Binding<>(key, key.type().resolve(value, directory));
        }

        Object json() {
            return key.type().write(value);
        }

        Stream<String> arguments() {
            if (value instanceof Boolean on) {
                return Stream.of(key.option() + (on ? "" : "=false"));
            }
            // On its own, such a value would be taken for an option or an argument file.
            return key.type().format(value).stream()
                    .flatMap(text -> text.startsWith("-") || text.startsWith("@")
                            ? Stream.of(key.option() + "=" + text)
                            : Stream.of(key.option(), text));
        }
    }
}
