package io.schism.cli.internal.check;

import static java.util.Objects.requireNonNull;

import io.schism.base.InputException;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.catalog.CheckerOptions.Name;
import io.schism.checkers.history.HistoryStream;
import io.schism.checkers.history.HistoryStream.NotStreamableException;
import io.schism.checkers.history.OperationJson;
import io.schism.checkers.history.RecordedHistory;
import io.schism.checkers.history.Unmodeled;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks one history: infers the model and options that the user did not specify, runs the checker, and reports every
 * assumption. If the history does not fit an assumption, or has content that is {@link Unmodeled}, the verdict is
 * unknown. Single use; not thread-safe.
 */
final class HistoryChecking {
    /** The strongest consistency model that needs no real-time order. */
    private static final String SESSION_SERIALIZABLE = "strong-session-serializable";

    private static final int MAX_SHOWN = 3;

    private final CheckSource source;
    private final RecordedHistory recorded;
    private final Recording history;
    private final Request request;
    private final List<String> notes;
    private CheckerOptions options;
    private @Nullable String name;
    private Problem.@Nullable Kind obstacle;
    private double millis;

    /**
     * The user's options for the check.
     *
     * @param model the value of {@code --model}, or null
     * @param workload the value of {@code --workload}, or null
     * @param limits the limits of each run of a checker
     * @param repeat the number of times to run the checker
     * @param ignored the value of {@code --ignore}
     */
    record Request(
            Plugins plugins,
            @Nullable String model,
            @Nullable String workload,
            CheckerOptions options,
            Budget limits,
            WallBudget wall,
            int repeat,
            Set<String> ignored) {
        /** Returns the limits for a check that starts now. */
        Budget budget() {
            return wall.limit(limits);
        }
    }

    HistoryChecking(CheckSource source, Recording history, Request request, List<String> notes) {
        this.source = source;
        this.recorded = history.recorded();
        this.history = history;
        this.request = request;
        this.notes = new ArrayList<>(recorded.notes());
        this.notes.addAll(notes);
        this.notes.addAll(source.notes());
        this.options = request.options();
        this.name = request.model() != null ? request.model() : request.workload();
    }

    /**
     * Checks a history while reading it.
     *
     * @param chosen the checker that the user or the source has chosen; empty to guess one
     * @throws NotStreamableException if the history must be loaded instead
     */
    static CheckOutput.Checked streamed(
            CheckSource source, HistoryStream stream, Request request, Optional<Checker> chosen) {
        try {
            StreamedRecording history = new StreamedRecording(stream, chosen.isEmpty(), request.wall());
            HistoryProfile prefix = history.profile();
            Optional<ModelGuess> guess = chosen.isEmpty() ? ModelGuess.of(history) : Optional.empty();
            // The stream rejects values that may include keys, so no checker has to look for them.
            CheckOutput.Checked checked = new HistoryChecking(source, history, request, List.of()).check(chosen, true);
            if (!history.complete()) {
                throw new NotStreamableException("its first operations fit no model");
            }
            if (request.ignored().stream()
                    .anyMatch(f -> history.profile().firstIndex(f).isPresent())) {
                throw new NotStreamableException("--ignore removes operations");
            }
            boolean guessHolds = chosen.isPresent()
                    || (guess.equals(ModelGuess.of(history))
                            && prefix.clues().startsWithEmptyString()
                                    == history.profile().clues().startsWithEmptyString());
            return guessHolds ? checked : new HistoryChecking(source, history, request, List.of()).check(chosen, true);
        } catch (InputException e) {
            throw new NotStreamableException("the options do not fit the model guessed from its first operations");
        }
    }

    /**
     * Checks the history.
     *
     * @param chosen the checker that the user or the source has chosen; empty to guess one
     * @param keysSplit whether values were split into key and value
     */
    CheckOutput.Checked check(Optional<Checker> chosen, boolean keysSplit) {
        CheckResult result = result(chosen, keysSplit);
        if (history.truncated() && (result.verdict() != Verdict.INVALID || source.isOwnRun())) {
            // In a run, the record of a later fault can excuse a violation.
            String unread = request.wall().ranOutBefore("the history was read");
            boolean found =
                    result.verdict() != Verdict.VALID && !result.reason().contains(unread);
            result = CheckResult.unknown(
                    result.checker(), unread + (found ? "; its start alone gives: " + result.reason() : ""));
        } else if (source instanceof CheckSource.PlainFile) {
            result = requireComparableValues(result, chosen, keysSplit);
        }
        if (history.truncated()) {
            notes.add("Read only the first " + Formats.count(history.profile().invocations(), "operation")
                    + (result.verdict() == Verdict.INVALID ? ", and assumed that the rest happened later" : ""));
        } else if (request.wall().passed() && result.verdict() != Verdict.VALID) {
            notes.add("The " + request.wall().ranOutBefore("all work was done"));
        }
        // What a run has recorded beside its history speaks of the whole history.
        Function<CheckResult, Observed> observe = history.truncated() ? Observed::of : source::observed;
        Observed observed = obstacle == null || result.verdict() == Verdict.INVALID
                ? observe.apply(result)
                : observe.apply(Observed.NO_CHECKS).withFirst(new Problem(obstacle, result.reason()));
        return new CheckOutput.Checked(
                source.path(),
                CheckOutput.Checked.resultOf(source.path(), observed),
                millis,
                history.profile().invocations(),
                recorded.history(),
                history.recorded().dropped(),
                notes);
    }

    /**
     * Returns the result, or an unknown one if the history lacks its values, or mixes numbers and their texts. Such
     * a history is invalid only if it also is with the texts as numbers.
     */
    private CheckResult requireComparableValues(CheckResult asWritten, Optional<Checker> chosen, boolean keysSplit) {
        ValueCensus census = history.census();
        Optional<String> missing = census.missingValues();
        if (missing.isPresent() && asWritten.verdict() != Verdict.UNKNOWN && !"liveness".equals(name)) {
            return CheckResult.unknown(asWritten.checker(), missing.get());
        }
        boolean initialByKey = "multi-register".equals(name);
        census.acceptInitial(options.initial(), initialByKey);
        Optional<String> mixed = census.mixedTypes();
        if (mixed.isEmpty()) {
            return asWritten;
        }
        if (history instanceof StreamedRecording) {
            throw new NotStreamableException(mixed.get());
        }
        HistoryChecking converted = new HistoryChecking(
                source,
                Recording.Loaded.of(recorded.withHistory(census.withNumbers(recorded.history()))),
                request,
                List.of());
        converted.options = request.options().withInitial(census.initialWithNumbers(options.initial(), initialByKey));
        CheckResult asNumbers = converted.result(chosen, keysSplit);
        if (asNumbers.verdict() != Verdict.INVALID || asWritten.verdict() != Verdict.INVALID) {
            String readings = asNumbers.verdict() == asWritten.verdict()
                    ? ""
                    : "; the history is " + asWritten.verdict().id() + " as written, but "
                            + asNumbers.verdict().id() + " if the texts are numbers";
            return CheckResult.unknown(asWritten.checker(), mixed.get() + readings + "; record them with one type");
        }
        // The violations as written may be mere differences of type.
        notes.add("The " + mixed.get() + "; read the texts as numbers, which does not change the verdict");
        return asNumbers;
    }

    /** Returns the result. A violation in another tool's history counts only if it holds for any missing value. */
    private CheckResult result(Optional<Checker> chosen, boolean keysSplit) {
        CheckResult result = resultAsRead(chosen, keysSplit);
        if (!MissingValues.mayAffect(result)
                || source.isOwnRun()
                || "liveness".equals(name)
                || !history.census().lacksAValue()) {
            return result;
        }
        if (history instanceof StreamedRecording) {
            throw new NotStreamableException("a call has no value");
        }
        MissingValues missing = new MissingValues(recorded.history(), result, options);
        HistoryChecking rest = new HistoryChecking(
                source, Recording.Loaded.of(recorded.withHistory(missing.rest())), request, List.of());
        rest.name = name;
        rest.options = options;
        CheckResult regardless = rest.resultAsRead(chosen, keysSplit);
        if (regardless.verdict() != Verdict.INVALID) {
            if (result.verdict() == Verdict.UNKNOWN) {
                return result;
            }
            notes.add("If it is null or zero: " + result.reason());
            return CheckResult.unknown(
                    result.checker(),
                    missing.describe() + ", which may explain the violation; record what each operation wrote or read");
        }
        notes.add(missing.justification());
        return regardless;
    }

    private CheckResult resultAsRead(Optional<Checker> chosen, boolean keysSplit) {
        if (recorded.ambiguity().isPresent()) {
            return unchecked(Problem.Kind.READER, recorded.ambiguity().get());
        }
        Optional<String> missingKey = keysSplit ? Optional.empty() : IndependentKeys.missingKey(recorded.history());
        if (missingKey.isPresent()) {
            return unchecked(Problem.Kind.READER, missingKey.get());
        }
        boolean guessed = chosen.isEmpty();
        if (guessed && name == null && !guess()) {
            return unchecked(Problem.Kind.READER, ModelFit.noModel(history.profile()));
        }
        boolean plain = source instanceof CheckSource.PlainFile;
        if (plain) {
            applyFormatDefaults();
        }
        Checker checker = plain ? checker(options) : chosen.orElseThrow();
        CheckResult checked = timed(keysSplit ? checker : new IndependentKeys(checker));
        // A finished run has its own rules for progress: a case of the lab may leave every request unanswered.
        CheckResult result = checker instanceof RecheckedRun run && run.sameGuarantees()
                ? checked
                : history.requireProgress(checked);
        if (source.isOwnRun()) {
            // Schism records every value.
            return result.verdict() == Verdict.VALID && !recorded.unmodeled().isEmpty()
                    ? unchecked(
                            Problem.Kind.HISTORY, recorded.unmodeled().get(0).message() + "; history.jsonl has changed")
                    : result;
        }
        Vocabulary vocabulary = name != null
                        && request.workload() == null
                        && CheckerCatalog.names().contains(name)
                ? Vocabulary.ofModel(name)
                : Vocabulary.ofResult(result);
        Optional<String> unknownOperations =
                ModelFit.unknownOperations(name == null ? result.checker() : name, vocabulary, history.profile());
        if (unknownOperations.isPresent() && (guessed || !violatedBeforeUnknownOperations(result, vocabulary))) {
            return CheckResult.unknown(result.checker(), unknownOperations.get());
        }
        if (plain && result.verdict() == Verdict.INVALID) {
            try {
                result = confirmed(result, guessed);
            } catch (BudgetExceededException e) {
                result = withHint(result, Optional.of("undecided with other options, for lack of time"), guessed);
            }
        } else if (result.verdict() == Verdict.VALID && result.checker().equals("bank") && options.initial() == null) {
            notes.add("Inferred the total from the reads; specify the expected total with --initial");
        }
        return requireModeled(result, vocabulary);
    }

    /** Records a problem that stands in place of a checker's result. Later steps may still add to its reason. */
    private CheckResult unchecked(Problem.Kind kind, String reason) {
        obstacle = kind;
        return new Problem(kind, reason).entry();
    }

    /** Returns whether a violation was complete before any operation with an unknown effect began. */
    private boolean violatedBeforeUnknownOperations(CheckResult result, Vocabulary vocabulary) {
        long first = vocabulary.unknownOperations(history.profile()).stream()
                .mapToLong(f -> history.profile().firstIndex(f).orElseThrow())
                .min()
                .orElse(Long.MAX_VALUE);
        return result.allEvidence()
                .anyMatch(evidence -> !evidence.operations().isEmpty()
                        && evidence.operations().stream().allMatch(operation -> operation.index() < first));
    }

    /** Returns the result, or an unknown one that names the content which could change its verdict. */
    private CheckResult requireModeled(CheckResult result, Vocabulary vocabulary) {
        List<Unmodeled> all = new ArrayList<>(recorded.unmodeled());
        all.addAll(vocabulary.unmodeled(history.profile()));
        List<Unmodeled> relevant = new ArrayList<>();
        for (Unmodeled content : all) {
            if (request.ignored().contains(content.name())) {
                notes.add("Ignored on request: " + content.message());
            } else if (content.mayExplainViolation() || result.verdict() != Verdict.INVALID) {
                relevant.add(content);
            }
        }
        if (relevant.isEmpty()) {
            return result;
        }
        if (result.verdict() != Verdict.VALID) {
            notes.add("The modeled part alone gives: " + result.reason());
        }
        return CheckResult.unknown(
                result.checker(),
                relevant.stream().limit(MAX_SHOWN).map(Unmodeled::message).collect(Collectors.joining("; "))
                        + "; if that cannot affect the verdict, add --ignore "
                        + relevant.stream().map(Unmodeled::name).collect(Collectors.joining(",")));
    }

    /** Infers the model from the history, and returns whether that succeeded. */
    private boolean guess() {
        ModelGuess guess = ModelGuess.of(history).orElse(null);
        if (guess == null) {
            return false;
        }
        name = guess.name();
        boolean empty = options.initial() == null
                && recorded.initial() == null
                && history.profile().clues().startsWithEmptyString();
        options = empty ? options.withInitial("") : options;
        notes.add("Assumed --model " + name + (empty ? " --initial '\"\"'" : "") + ": " + guess.reason());
        return true;
    }

    private boolean supports(Name option) {
        return CheckerChoice.optionsOf(request.plugins(), requireNonNull(name), request.workload() != null)
                .contains(option);
    }

    private void applyFormatDefaults() {
        if (recorded.initial() != null && options.initial() == null && supports(Name.INITIAL)) {
            options = options.withInitial(recorded.initial());
            notes.add("Assumed --initial '" + OperationJson.text(recorded.initial())
                    + "': the convention of this format");
        }
        if (!recorded.realTime() && options.consistency().isEmpty() && supports(Name.CONSISTENCY)) {
            options = options.withConsistency(List.of(SESSION_SERIALIZABLE));
            notes.add("Assumed --consistency " + SESSION_SERIALIZABLE + ": this format has no real-time order");
        }
        if (options.consistency().isEmpty() && supports(Name.ANOMALIES)) {
            notes.add(
                    "Assumed --consistency strict-serializable: the strongest model; specify the one that the system guarantees");
        } else if (options.consistency().isEmpty() && "set-full".equals(name)) {
            notes.add("Assumed that reads may be stale; forbid that with --consistency linearizable");
        }
    }

    private Checker checker(CheckerOptions checkerOptions) {
        return request.workload() != null
                ? CheckerChoice.workload(request.plugins(), request.workload(), checkerOptions)
                : CheckerChoice.model(request.plugins(), requireNonNull(name), checkerOptions);
    }

    /** Returns the worst result of all repetitions, and records their median time. */
    private CheckResult timed(Checker checker) {
        int repeat = request.repeat();
        double[] times = new double[repeat];
        CheckResult worst = null;
        for (int i = 0; i < repeat; i++) {
            Recording.Timed timed = history.check(checker, request.budget());
            CheckResult result = timed.result();
            times[i] = timed.millis();
            worst = worst == null || result.verdict().compareTo(worst.verdict()) > 0 ? result : worst;
        }
        Arrays.sort(times);
        millis = (times[(repeat - 1) / 2] + times[repeat / 2]) / 2;
        return requireNonNull(worst);
    }

    /**
     * Returns the given invalid result, or an unknown result if the violation may be an artifact of an assumed model or
     * option.
     */
    private CheckResult confirmed(CheckResult invalid, boolean guessed) {
        if (!recorded.realTime() && needsRealTime()) {
            return CheckResult.unknown(
                    invalid.checker(),
                    "the options require a real-time order, which this format lacks; use a weaker model, such as"
                            + " --consistency " + SESSION_SERIALIZABLE);
        }
        Optional<String> option = overdraftHint(invalid);
        // The transaction and bank checkers infer the initial state themselves.
        if (options.initial() == null
                && supports(Name.INITIAL)
                && !supports(Name.ANOMALIES)
                && !supports(Name.NEGATIVE_BALANCES)) {
            InitialValues.Reconsideration outcome = new InitialValues(
                            value -> checker(options.withInitial(value)), options.nullRead(), request::budget)
                    .reconsider(invalid, history);
            if (outcome instanceof InitialValues.Confirmed confirmed) {
                notes.add(confirmed.assumption());
                return withHint(confirmed.result(), option, guessed);
            }
            option = Optional.of(((InitialValues.Explained) outcome).hint());
        }
        return withHint(invalid, option, guessed);
    }

    private CheckResult withHint(CheckResult invalid, Optional<String> option, boolean guessed) {
        if (!guessed) {
            option.ifPresent(hint -> notes.add("The history is " + hint));
            return invalid;
        }
        return option.or(this::doubtAboutModel)
                .map(hint -> invalid.reason() + "; " + hint + " (otherwise, confirm the violation with --model " + name
                        + ")")
                .or(() -> ModelFit.misfit(requireNonNull(name), history, options.initial()))
                .map(reason -> CheckResult.unknown(invalid.checker(), reason))
                .orElse(invalid);
    }

    /** Returns a hint if the operations suit another model as well as the inferred one. */
    private Optional<String> doubtAboutModel() {
        Optional<String> doubt = ModelGuess.doubt(history);
        if (doubt.isEmpty() && "counter".equals(name)) {
            Checker bounds = CheckerCatalog.named("counter-bounds", options);
            if (history.check(bounds, request.budget()).result().verdict() == Verdict.VALID) {
                return Optional.of("valid with --model counter-bounds, as Jepsen checks a counter");
            }
        }
        return doubt;
    }

    private boolean needsRealTime() {
        return options.linearizableKeys()
                || options.anomalies().stream().anyMatch(anomaly -> anomaly.endsWith("-realtime"))
                || options.consistency().stream()
                        .anyMatch(model -> model.matches("strict-.*|strong-(?!session).*|linearizable|PL-SS"));
    }

    /** Returns a hint if allowing overdrafts would make the history valid. */
    private Optional<String> overdraftHint(CheckResult invalid) {
        if (invalid.details(CheckResult.Counts.class)
                .filter(found -> found.anomalies().keySet().equals(Set.of("negative-balance")))
                .isPresent()) {
            Checker lenient = checker(options.withNegativeBalances(true));
            return switch (history.check(lenient, request.budget()).result().verdict()) {
                case VALID -> Optional.of("valid with --negative-balances, if overdrafts are allowed");
                case UNKNOWN -> Optional.of("undecided with --negative-balances, which allows overdrafts");
                case INVALID -> Optional.empty();
            };
        }
        return Optional.empty();
    }
}
