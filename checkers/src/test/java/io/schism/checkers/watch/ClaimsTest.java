package io.schism.checkers.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.Claims;
import io.schism.checkers.Claims.Facts;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.watch.WatchSimulationTest.Bug;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies every violation message of {@link Watch} independently against the history of a buggy watch. */
class ClaimsTest {
    private static final int SEEDS = 50;
    private static final String WATCH = ": a watch by process (\\d+) ";
    private static final String EVENT = "((?:PUT \\S+?=.+?|DELETE \\S+) at revision \\d+)";

    private static final Claims CLAIMS = new Claims()
            .add(
                    "Unrequested event" + WATCH + "requested prefix '(.*)' but delivered " + EVENT,
                    (history, said) -> said.group(2).equals(asked(history, said).get("key"))
                            && told(history, said, 3)
                            && !said.group(3).split(" ")[1].startsWith(said.group(2)))
            .add("Events out of order" + WATCH + "delivered " + EVENT + " after revision (\\d+)", (history, said) -> {
                List<Map<?, ?>> events = events(asked(history, said));
                return events.stream()
                        .filter(event -> words(event).equals(said.group(2)))
                        .anyMatch(event -> events.subList(0, events.lastIndexOf(event)).stream()
                                .anyMatch(earlier ->
                                        revision(earlier) == number(said, 3) && revision(earlier) > revision(event)));
            })
            .add(
                    "Duplicate event" + WATCH + "delivered " + EVENT + " twice",
                    (history, said) -> events(asked(history, said)).stream()
                                    .filter(event -> words(event).equals(said.group(2)))
                                    .count()
                            > 1)
            .add(
                    "Split revision" + WATCH + "delivered revision (\\d+) in two responses",
                    (history, said) -> responses(asked(history, said))
                                    .filter(response -> events(response).stream()
                                            .anyMatch(event -> revision(event) == number(said, 2)))
                                    .count()
                            > 1)
            .add(
                    "Wrong progress notification" + WATCH + "delivered " + EVENT
                            + " after a progress notification for revision (\\d+)",
                    (history, said) -> {
                        List<Map<?, ?>> responses =
                                responses(asked(history, said)).toList();
                        int promise = promise(responses, number(said, 3));
                        return responses.subList(promise, responses.size()).stream()
                                .flatMap(response -> events(response).stream())
                                .anyMatch(event ->
                                        words(event).equals(said.group(2)) && revision(event) <= number(said, 3));
                    })
            .add(
                    "Wrong progress notification" + WATCH
                            + "delivered a progress notification for revision (\\d+) after revision (\\d+)",
                    (history, said) -> {
                        List<Map<?, ?>> responses =
                                responses(asked(history, said)).toList();
                        return number(said, 2) < number(said, 3)
                                && responses.subList(0, promise(responses, number(said, 2))).stream()
                                        .anyMatch(response -> revision(response) == number(said, 3)
                                                || events(response).stream()
                                                        .anyMatch(event -> revision(event) == number(said, 3)));
                    })
            .add(
                    "Wrong start revision" + WATCH + "requested start_revision=(\\d+) but began with " + EVENT,
                    (history, said) -> {
                        Map<?, ?> first = events(asked(history, said)).get(0);
                        return asked(history, said).get("from").equals(number(said, 2))
                                && words(first).equals(said.group(3))
                                && revision(first) < number(said, 2);
                    })
            .add(
                    "Wrong start revision" + WATCH
                            + "requested start_revision=(\\d+) but began at revision (\\d+), skipping " + EVENT,
                    (history, said) -> asked(history, said).get("from").equals(number(said, 2))
                            && revision(events(asked(history, said)).get(0)) == number(said, 3)
                            && everywhere(history)
                                    .anyMatch(event -> words(event).equals(said.group(4))
                                            && revision(event) >= number(said, 2)
                                            && revision(event) < number(said, 3)))
            .add(
                    "Wrong IsCreate" + WATCH + "delivered " + EVENT
                            + " with IsCreate=(true|false), but (?:a delete cannot create a key"
                            + "|the key already had the value (.+)|the key did not exist before)",
                    (history, said) -> events(asked(history, said)).stream()
                            .filter(event -> words(event).equals(said.group(2)))
                            .filter(event ->
                                    event.get("create").equals(said.group(3).equals("true")))
                            .anyMatch(event -> "delete".equals(event.get("type"))
                                    || held(history, event).anyMatch(value -> Objects.equals(value, said.group(4)))))
            .add(
                    "Wrong IsCreate" + WATCH + "delivered " + EVENT
                            + " with IsCreate=(true|false), but the event has version=(\\d+)",
                    (history, said) -> events(asked(history, said)).stream()
                            .filter(event -> words(event).equals(said.group(2)))
                            .anyMatch(event ->
                                    event.get("create").equals(said.group(3).equals("true"))
                                            && event.get("version").equals(number(said, 4))
                                            && event.get("create").equals(number(said, 4) != 1)))
            .add(
                    "Unreliable watch" + WATCH + "delivered " + EVENT + " \\(version=(\\d+)\\) directly after " + EVENT
                            + "(?: \\(version=(\\d+)\\))?",
                    (history, said) -> {
                        List<String> told = events(asked(history, said)).stream()
                                .filter(event -> said.group(2).split("[ =]")[1].equals(event.get("key")))
                                .map(event -> words(event) + " " + event.get("version"))
                                .toList();
                        int later = told.indexOf(said.group(2) + " " + said.group(3));
                        return later > 0
                                && told.get(later - 1).equals(said.group(4) + " " + said.group(5))
                                && number(said, 3) != (said.group(5) == null ? 1 : number(said, 5) + 1);
                    })
            .add(
                    "Unreliable watch" + WATCH + "delivered " + EVENT + ", but another response has " + EVENT,
                    (history, said) -> told(history, said, 2)
                            && !told(history, said, 3)
                            && everywhere(history)
                                    .anyMatch(event -> words(event).equals(said.group(3))))
            .add(
                    "Unreliable watch" + WATCH + "covered revisions (\\d+) to (\\d+) but omitted " + EVENT,
                    (history, said) -> !told(history, said, 4)
                            && asked(history, said).get("from").equals(number(said, 2))
                            && everywhere(history)
                                    .anyMatch(event -> words(event).equals(said.group(4))
                                            && revision(event) >= number(said, 2)
                                            && revision(event) <= number(said, 3))
                            && Stream.concat(events(asked(history, said)).stream(), responses(asked(history, said)))
                                    .anyMatch(each -> revision(each) == number(said, 3)))
            .add(
                    "Wrong prev_kv" + WATCH + "delivered " + EVENT
                            + " with prev_kv (.+); expected (?:no prev_kv|prev_kv (.+))",
                    (history, said) -> events(asked(history, said)).stream()
                            .filter(event -> words(event).equals(said.group(2))
                                    && said.group(3).equals(event.get("previous")))
                            .anyMatch(event ->
                                    held(history, event).anyMatch(value -> Objects.equals(value, said.group(4)))));

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void sayWhatIsTrue(Bug bug) {
        int messages = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            History history = WatchSimulationTest.history(seed, bug);
            for (Evidence evidence :
                    new Watch().check(history, Budget.ofDefaults()).evidence()) {
                CLAIMS.demand(history, evidence.contradiction());
                messages++;
            }
        }
        assertThat(messages).isGreaterThanOrEqualTo(SEEDS);
    }

    private static long number(Matcher said, int group) {
        return Long.parseLong(said.group(group));
    }

    /** Returns the request and responses of the watch whose process is in group 1. */
    private static Map<?, ?> asked(Facts history, Matcher said) {
        return watches(history, process -> process == number(said, 1))
                .findFirst()
                .orElseThrow();
    }

    private static Stream<Map<?, ?>> watches(Facts history, Predicate<Integer> process) {
        return history.calls().stream()
                .filter(call -> process.test(call.begun().process()))
                .map(call -> (Map<?, ?>) Objects.requireNonNull(call.ended().value()));
    }

    private static Stream<Map<?, ?>> responses(Map<?, ?> watch) {
        return ((List<?>) watch.get("responses")).stream().map(response -> (Map<?, ?>) response);
    }

    /** Returns the events of a watch or of one response. */
    private static List<Map<?, ?>> events(Map<?, ?> from) {
        List<Map<?, ?>> events = new ArrayList<>();
        if (from.containsKey("responses")) {
            responses(from).forEach(response -> events.addAll(events(response)));
        } else if (from.get("events") instanceof List<?> list) {
            list.forEach(event -> events.add((Map<?, ?>) event));
        }
        return events;
    }

    private static Stream<Map<?, ?>> everywhere(Facts history) {
        return watches(history, process -> true).flatMap(watch -> events(watch).stream());
    }

    private static long revision(Map<?, ?> one) {
        return one.get("revision") instanceof Long revision ? revision : 0;
    }

    private static String words(Map<?, ?> event) {
        String change = event.get("type").equals("delete")
                ? "DELETE " + event.get("key")
                : "PUT " + event.get("key") + "=" + event.get("value");
        return change + " at revision " + event.get("revision");
    }

    private static boolean told(Facts history, Matcher said, int event) {
        return events(asked(history, said)).stream()
                .anyMatch(each -> words(each).equals(said.group(event)));
    }

    /** Returns the index of the progress notification for a revision. */
    private static int promise(List<Map<?, ?>> responses, long revision) {
        for (int i = 0; i < responses.size(); i++) {
            if (Boolean.TRUE.equals(responses.get(i).get("progress")) && revision(responses.get(i)) == revision) {
                return i;
            }
        }
        throw new AssertionError("no progress notification for revision " + revision);
    }

    /** Returns the key's value before the event, once per watch that delivered the previous change; null if absent. */
    private static Stream<@Nullable Object> held(Facts history, Map<?, ?> event) {
        List<Map<?, ?>> before = everywhere(history)
                .filter(each -> each.get("key").equals(event.get("key")) && revision(each) < revision(event))
                .sorted(Comparator.comparingLong((Map<?, ?> each) -> revision(each))
                        .reversed())
                .toList();
        return before.isEmpty()
                ? Stream.of((Object) null)
                : before.stream()
                        .filter(each -> revision(each) == revision(before.get(0)))
                        .map(each -> each.get("value"));
    }
}
