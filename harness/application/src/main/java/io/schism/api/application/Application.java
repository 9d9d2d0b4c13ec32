package io.schism.api.application;

import io.schism.api.system.DatabaseProvider;
import io.schism.base.InputException;
import io.schism.base.spi.linkage.Linkage;
import io.schism.checkers.UsageException;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Your unmodified state machine, with generators of its commands and queries. Schism checks one rule, which needs no
 * model: every way of reaching a log index gives the state and responses of a fresh instance that only applied the log.
 *
 * <pre>{@code
 * Application<Bank> bank = Ratis.application(directory -> new Bank())
 *         .command("open", (any, state) -> "open " + any.name())
 *         .query("balance", (any, state) -> "balance " + any.of(state.accounts()))
 *         .invariant("no money is created", state -> state.total() == 0);
 *
 * bank.verify();                                      // without a cluster
 * Explorer.of(bank).explore();                        // in lock-step
 * ClusterTest.of(bank).faults("kill").verify();       // in real time
 * }</pre>
 *
 * <p>An application is copied to other class loaders and processes. Its lambdas may therefore capture only serializable
 * values, and the factory must do all the setup that the state machine needs.
 *
 * <p>Immutable: each configuration method returns a new application. Schism may call the lambdas from several threads,
 * but never concurrently for one instance of the state machine. If one throws, other than the factory or an invariant,
 * Schism throws {@link UsageException}.
 *
 * @param <S> the class of the state machine
 */
@SuppressWarnings("serial") // the collections are serializable
public final class Application<S> implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]*");

    private final RaftLibrary<S> library;
    private final StateMachineFactory<S> factory;
    private final Map<String, String> settings = new LinkedHashMap<>();
    private final Map<String, RequestGenerator<S>> commands = new LinkedHashMap<>();
    private final Map<String, RequestGenerator<S>> queries = new LinkedHashMap<>();
    private final Map<String, StateFunction<S, Boolean>> invariants = new LinkedHashMap<>();
    private final Set<String> ignored = new LinkedHashSet<>();
    private String name = "application";
    private String nodeIdFormat = "n%d";
    private StateFunction<S, ?> view = stateMachine -> stateMachine;
    private ResponseFunction<?> decoder = (request, response) -> response;
    private @Nullable RequestDescriber describer;
    private ResponseFunction<Boolean> rejected = (request, response) -> false;

    /** Creates a state machine, which its library then initializes. */
    @FunctionalInterface
    public interface StateMachineFactory<S> extends Serializable {
        /**
         * Returns a new instance.
         *
         * @param directory an existing directory for the node's own files, which survives a restart
         */
        S create(Path directory) throws Exception;
    }

    /** Generates commands or queries of one kind. */
    @FunctionalInterface
    public interface RequestGenerator<S> extends Serializable {
        /**
         * Returns a {@code byte[]}, a {@code ByteBuffer}, a {@code String} or a message type of the library.
         *
         * @param state an instance that has applied a prefix of the log; do not modify it. In a cluster, other commands
         *     may be committed before this request.
         */
        Object generate(Choices any, S state) throws Exception;
    }

    /** Computes a value from a state machine, without modifying it. */
    @FunctionalInterface
    public interface StateFunction<S, T> extends Serializable {
        /** Returns the value. */
        T apply(S state) throws Exception;
    }

    /** Computes a value from a response that is not an error. */
    @FunctionalInterface
    public interface ResponseFunction<T> extends Serializable {
        /**
         * Returns the value.
         *
         * @param request the name of the command or query
         */
        T apply(String request, byte[] response) throws Exception;
    }

    /** Turns a binary request into a value for people to read. */
    @FunctionalInterface
    public interface RequestDescriber extends Serializable {
        /**
         * Returns a text, or an object whose fields are shown.
         *
         * @param request the name of the command or query
         */
        Object describe(String request, byte[] payload) throws Exception;
    }

    /**
     * Creates an application without commands. Tests use a library's entry point, such as {@code Ratis.application}.
     */
    public Application(RaftLibrary<S> library, StateMachineFactory<S> factory) {
        this.library = Objects.requireNonNull(library, "library");
        this.factory = Objects.requireNonNull(factory, "factory");
    }

    private Application<S> with(Consumer<Application<S>> change) {
        Application<S> copy = new Application<>(library, factory);
        copy.settings.putAll(settings);
        copy.commands.putAll(commands);
        copy.queries.putAll(queries);
        copy.invariants.putAll(invariants);
        copy.ignored.addAll(ignored);
        copy.name = name;
        copy.nodeIdFormat = nodeIdFormat;
        copy.view = view;
        copy.decoder = decoder;
        copy.describer = describer;
        copy.rejected = rejected;
        change.accept(copy);
        return copy;
    }

    /** Sets the name that reports show and {@code --system} accepts. The default is {@code application}. */
    public Application<S> named(String newName) {
        requireValidName(newName);
        return with(copy -> copy.name = newName);
    }

    /** Sets a configuration key of the library, such as {@code raft.server.read.option}. */
    public Application<S> set(String key, String value) {
        return with(copy -> copy.settings.put(key, value));
    }

    /** Adds a kind of request that goes through the log. The verdict is not valid unless one of them succeeds. */
    public Application<S> command(String command, RequestGenerator<S> generator) {
        requireUnusedName(command);
        return with(copy -> copy.commands.put(command, generator));
    }

    /** Adds a kind of read-only request. The verdict is not valid unless one of them succeeds. */
    public Application<S> query(String query, RequestGenerator<S> generator) {
        requireUnusedName(query);
        return with(copy -> copy.queries.put(query, generator));
    }

    /** Adds a condition that must hold after every command. An exception or a failed assertion breaks it too. */
    public Application<S> invariant(String description, StateFunction<S, Boolean> condition) {
        if (invariants.containsKey(description)) {
            throw new UsageException("invariant (" + description + ") is declared twice; rename one");
        }
        return with(copy -> copy.invariants.put(description, condition));
    }

    /** Adds an invariant that is identified by its number, from 1. */
    public Application<S> invariant(StateFunction<S, Boolean> condition) {
        return invariant("number " + (invariants.size() + 1), condition);
    }

    /**
     * Excludes fields that may differ between replicas, from both the state and {@linkplain #decodeResponses decoded
     * responses}.
     *
     * @param fields each a path from the root without keys and indexes, such as {@code accounts.lastRead}; or a path
     *     from any instance of the declaring class, such as {@code Account.lastRead} or {@code Account.cache.hits}; or
     *     a plain field name, for any class
     */
    public Application<S> ignore(String... fields) {
        return with(copy -> copy.ignored.addAll(List.of(fields)));
    }

    /**
     * Selects the replicated state, which is {@linkplain StateFields compared field by field}. The default is the state
     * machine itself. Use this method if the state is in files or a database.
     */
    public Application<S> state(StateFunction<S, ?> replicated) {
        return with(copy -> copy.view = replicated);
    }

    /** Compares responses field by field after decoding them, instead of byte by byte. */
    public Application<S> decodeResponses(ResponseFunction<?> decode) {
        return with(copy -> copy.decoder = decode);
    }

    /**
     * Sets how traces and schedules show requests. By default, they show text as it is, a protobuf message by its
     * fields, and other bytes by their number and the generator's draws.
     */
    public Application<S> describeRequests(RequestDescriber describe) {
        return with(copy -> copy.describer = describe);
    }

    /** Recognizes responses that carry an error status. They are compared as usual, but do not count as successes. */
    public Application<S> rejectedIf(ResponseFunction<Boolean> condition) {
        return with(copy -> copy.rejected = condition);
    }

    /**
     * Sets the IDs that the library gives to the nodes. Reports still call them {@code n1}, {@code n2} and so on.
     *
     * @param format a text with one {@code %d} for the node's number; the default is {@code n%d}
     */
    public Application<S> nodeIds(String format) {
        if (!format.matches("[\\w.-]*%d[\\w.-]*")) {
            throw new UsageException(
                    "node ID format (" + format + ") is invalid; use a word with one %d, such as om%d");
        }
        return with(copy -> copy.nodeIdFormat = format);
    }

    private void requireUnusedName(String request) {
        requireValidName(request);
        if (commands.containsKey(request) || queries.containsKey(request)) {
            throw new UsageException("command or query (" + request + ") is declared twice; rename one");
        }
    }

    static void requireValidName(String candidate) {
        if (!NAME.matcher(candidate).matches()) {
            throw new UsageException(
                    "name (" + candidate + ") is invalid; start with a letter, and use letters, digits, - and _");
        }
    }

    /**
     * Runs the {@linkplain #check check without a cluster} with its defaults.
     *
     * @throws AssertionError unless the verdict is valid; the message has the shrunk counterexamples
     */
    public StandaloneReport verify() {
        return check().verify();
    }

    /**
     * Returns a check without a cluster, whose seed and limits can be changed.
     *
     * @throws UsageException if the application has no command
     */
    public StandaloneCheck check() {
        return new StandaloneCheck(this);
    }

    // The methods below are for Raft libraries and checkers.

    /** Returns the name of the application. */
    public String name() {
        return name;
    }

    /** Returns the class loader of the factory, which can load the state machine. */
    public ClassLoader classLoader() {
        return factory.getClass().getClassLoader();
    }

    boolean hasAssertions() {
        return factory.getClass().getNestHost().desiredAssertionStatus();
    }

    /** Returns a copy whose classes are loaded anew, so that its state machines share no static fields with others. */
    public Application<?> isolatedCopy() {
        return isolatedCopy(Duration.ZERO);
    }

    Application<?> isolatedCopy(Duration clockOffset) {
        return ApplicationCodec.decode(ApplicationCodec.encode(this), new ReplicaLoader(classLoader(), clockOffset));
    }

    /** Returns the Raft library. */
    public RaftLibrary<S> library() {
        return library;
    }

    /**
     * Returns the system whose nodes run this application.
     *
     * @throws UsageException if the application has no command
     */
    public DatabaseProvider system() {
        requireCommands();
        return library.system(this);
    }

    /**
     * Returns the library's {@linkplain RaftLibrary#control minimal state machine} with the names and settings of this
     * application. A failure that it has too is the library's own.
     */
    public Application<?> control() {
        return library.control().with(copy -> {
            copy.name = name;
            copy.nodeIdFormat = nodeIdFormat;
            copy.settings.putAll(settings);
            commands.keySet().forEach(command -> copy.commands.put(command, (any, state) -> command));
            queries.keySet().forEach(query -> copy.queries.put(query, (any, state) -> query));
        });
    }

    void requireCommands() {
        if (commands.isEmpty()) {
            throw new UsageException(name + " has no commands; add one with command(name, generator)");
        }
    }

    /** Returns the configuration keys of the library, with their values. */
    public Map<String, String> settings() {
        return Collections.unmodifiableMap(settings);
    }

    /** Returns the library's ID for the node with this number, from 1. */
    public String nodeId(int node) {
        return nodeIdFormat.replace("%d", Integer.toString(node));
    }

    /** Returns the names of the commands, followed by those of the queries. */
    public List<String> requestNames() {
        return Stream.concat(commandNames().stream(), queryNames().stream()).toList();
    }

    /** Returns the names of the commands, in the order of their declaration. */
    public List<String> commandNames() {
        return List.copyOf(commands.keySet());
    }

    /** Returns the names of the queries, in the order of their declaration. */
    public List<String> queryNames() {
        return List.copyOf(queries.keySet());
    }

    /** Creates a state machine, whose own files go into a subdirectory of the node's data directory. */
    public S create(Path data) throws Exception {
        return factory.create(Files.createDirectories(data.resolve("application")));
    }

    /** Generates a command or a query, or returns empty if its generator skips it in this state. */
    Optional<ApplicationRequest> generate(String request, Choices any, S state) {
        RequestGenerator<S> generator =
                Objects.requireNonNull(commands.getOrDefault(request, queries.get(request)), request);
        try {
            return Optional.of(call(
                    "the generator of " + request,
                    () -> request(request, generator.generate(any, state), any.drawn())));
        } catch (Choices.Skipped skipped) {
            return Optional.empty();
        }
    }

    /** Encodes and describes a message, given the values that were drawn for it. */
    ApplicationRequest request(String name, @Nullable Object message, List<String> drawn) {
        Payload payload = encode(name, message);
        RequestDescriber describe = describer;
        String description;
        boolean opaque = false;
        if (describe != null) {
            description = FieldReader.label(call("describeRequests", () -> describe.describe(name, payload.bytes())));
        } else if (message instanceof CharSequence || payload.isPrintable()) {
            description = "";
        } else if (FieldReader.isProtobufMessage(message)) {
            description = String.valueOf(message).strip().replaceAll("\\s+", " ");
        } else {
            description = payload.bytes().length + " bytes"
                    + (drawn.isEmpty() ? "" : " drawn from " + String.join(", ", drawn));
            opaque = true;
        }
        return new ApplicationRequest(name, Excerpts.abbreviate(description), payload, opaque);
    }

    private Payload encode(String request, @Nullable Object message) {
        return switch (message) {
            case byte[] bytes -> Payload.of(bytes);
            case CharSequence text -> Payload.utf8(text.toString());
            case ByteBuffer buffer -> {
                byte[] bytes = new byte[buffer.remaining()];
                buffer.duplicate().get(bytes);
                yield Payload.of(bytes);
            }
            case null, default ->
                Optional.ofNullable(message)
                        .flatMap(library::encode)
                        .map(Payload::of)
                        .orElseThrow(() -> new UsageException("the generator of " + request + " returned "
                                + (message == null
                                        ? "null"
                                        : "a " + message.getClass().getName())
                                + "; return a byte[], a ByteBuffer or a String, or skip the request with any.assume"));
        };
    }

    /**
     * Copies the replicated state. The state machine must not apply a command meanwhile.
     *
     * @param data the directory that was passed to {@link #create}
     * @throws UsageException if the state is too large
     */
    public StateFields capture(S stateMachine, Path data) {
        return reader(data).read(call("the state function", () -> view.apply(stateMachine)));
    }

    /** Returns the paths of the fields that refer to files or databases, whose content {@link #capture} leaves out. */
    Set<String> externalState(S stateMachine, Path data) {
        FieldReader reader = reader(data);
        var _ = reader.read(call("the state function", () -> view.apply(stateMachine)));
        return reader.external();
    }

    private FieldReader reader(Path data) {
        return new FieldReader(ignored, Optional.of(new FieldReader.Host(library::owns, library::isIdentifier, data)));
    }

    /** Returns the description of the first invariant that does not hold. */
    Optional<String> brokenInvariant(S stateMachine) {
        for (Map.Entry<String, StateFunction<S, Boolean>> invariant : invariants.entrySet()) {
            try {
                if (!invariant.getValue().apply(stateMachine)) {
                    return Optional.of(invariant.getKey());
                }
            } catch (Exception | AssertionError e) {
                Linkage.rethrow(e);
                return Optional.of(
                        invariant.getKey() + " (threw " + e.getClass().getSimpleName() + ")");
            }
        }
        return Optional.empty();
    }

    /** Returns whether a response is neither an error nor {@linkplain #rejectedIf rejected}. */
    public boolean succeeded(String request, ApplicationResponse response) {
        return !response.error()
                && !call(
                        "rejectedIf",
                        () -> rejected.apply(request, response.payload().bytes()));
    }

    /**
     * Compares two responses to a request.
     *
     * @return empty if they are equivalent; otherwise a phrase such as {@code "3" instead of "5"}
     */
    public Optional<String> difference(String request, ApplicationResponse expected, ApplicationResponse actual) {
        if (expected.equals(actual) || (expected.error() && actual.error())) {
            return Optional.empty();
        }
        Optional<String> undecoded = Optional.of(actual.describe() + " instead of " + expected.describe());
        if (expected.error() || actual.error()) {
            return undecoded;
        }
        StateFields expectedFields = decode(request, expected);
        StateFields actualFields;
        try {
            actualFields = decode(request, actual);
        } catch (InputException malformed) {
            if (Linkage.caused(malformed)) {
                throw malformed;
            }
            // The decoder accepts the reference's response, so the replica is at fault.
            return undecoded;
        }
        return expectedFields.differences(actualFields).stream().findFirst().map(FieldDifference::describeInResponse);
    }

    private StateFields decode(String request, ApplicationResponse response) {
        Object decoded = call(
                "decodeResponses",
                () -> decoder.apply(request, response.payload().bytes()));
        return FieldReader.readPlain(decoded, ignored);
    }

    private static <T> T call(String function, Callable<T> userCode) {
        try {
            return userCode.call();
        } catch (InputException | Choices.Skipped e) {
            throw e;
        } catch (Exception | AssertionError | LinkageError e) {
            throw new UsageException(
                    Linkage.explain(e)
                            .orElseGet(() -> function + " threw " + Excerpts.describe(e) + "; fix it in the test"),
                    e);
        }
    }
}
