package io.schism.learn.internal.lessons;

import io.schism.checkers.UsageException;
import io.schism.learn.internal.lessons.Commentary.Remark;
import io.schism.learn.internal.lessons.Mark.Kind;
import io.schism.learn.internal.lessons.Recordings.Recorded;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a lesson draws of a schedule: its comments, verified against its recording. Immutable.
 *
 * @param question the last step that the learner sees before answering
 * @param hidesServers whether the servers are drawn as one store
 * @param skipped the steps at which the viewer stops only for a remark
 * @param keys how to draw each key, such as {@code lock}
 * @param entryNames the names of log entries, by {@code INDEX/TERM}
 * @param facts the {@link RecordedFacts} before the first step, and after each
 * @param breaches the requirements that the recording does not meet
 */
record Storyboard(
        List<Remark> remarks,
        int question,
        boolean hidesServers,
        List<Integer> skipped,
        List<String> clients,
        Map<String, String> keys,
        Map<String, String> entryNames,
        List<ClientCall> calls,
        List<Map<String, String>> facts,
        List<Breach> breaches) {
    /** A fact that does not have the value that a mark gives it. */
    record Breach(int step, String fact, String required, String actual) {}

    /**
     * Combines a schedule with its recording.
     *
     * @throws UsageException if a mark contradicts the recording; the message names its line
     */
    static Storyboard of(Commentary commentary, Recorded recorded) {
        RecordedFacts follower = new RecordedFacts(commentary, recorded);
        List<Map<String, String>> facts = follower.all();
        for (Mark mark : commentary.marks(Kind.EXPECT)) {
            compare(mark, facts.get(mark.step())).findFirst().ifPresent(wrong -> {
                throw mark.error("the recording has " + wrong.fact() + "=" + wrong.actual() + ", not "
                        + wrong.required() + "; correct the story or its steps");
            });
        }
        for (Mark mark : commentary.marks(Kind.REQUIRE)) {
            if (commentary.remarks().stream().noneMatch(remark -> remark.step() == mark.step())) {
                throw mark.error("a violation here would not be shown; add a sentence above this line");
            }
        }
        Map<String, String> keys = new LinkedHashMap<>();
        for (Mark mark : commentary.marks(Kind.DRAW)) {
            mark.arguments().stream().skip(1).forEach(key -> keys.put(key, mark.subject()));
        }
        return new Storyboard(
                commentary.remarks(),
                commentary.question().orElse(0),
                !commentary.marks(Kind.HIDE).isEmpty(),
                skipped(commentary),
                commentary.marks(Kind.CLIENT).stream()
                        .map(Mark::subject)
                        .distinct()
                        .sorted()
                        .toList(),
                keys,
                follower.entryNames(),
                follower.calls(),
                facts,
                breaches(commentary, facts));
    }

    /**
     * Returns the requirements that the facts do not meet.
     *
     * @throws UsageException if one names no fact
     */
    static List<Breach> breaches(Commentary commentary, List<Map<String, String>> facts) {
        return commentary.marks(Kind.REQUIRE).stream()
                .flatMap(mark -> compare(mark, facts.get(mark.step())))
                .toList();
    }

    private static Stream<Breach> compare(Mark mark, Map<String, String> facts) {
        return mark.arguments().stream().map(claim -> claim.split("=", 2)).flatMap(claim -> {
            String actual = facts.get(claim[0]);
            if (actual == null) {
                throw mark.error(
                        "there is no fact " + claim[0] + " here; use one of " + String.join(", ", facts.keySet()));
            }
            return actual.equals(claim[1])
                    ? Stream.empty()
                    : Stream.of(new Breach(mark.step(), claim[0], claim[1], actual));
        });
    }

    /** Returns the steps from each {@code skip} mark to the next remark. A mark at the top also skips the start. */
    private static List<Integer> skipped(Commentary commentary) {
        List<Integer> skipped = new ArrayList<>();
        for (Mark mark : commentary.marks(Kind.SKIP)) {
            int end = commentary.remarks().stream()
                    .mapToInt(Remark::step)
                    .filter(step -> step > mark.step())
                    .findFirst()
                    .orElse(commentary.steps().size());
            IntStream.rangeClosed(mark.step() == 0 ? 0 : mark.step() + 1, end).forEach(skipped::add);
        }
        return skipped;
    }
}
