package io.schism.explore.internal.compare;

import io.schism.api.spi.process.CrashReport;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.Anomaly;
import io.schism.explore.internal.compare.Responses.Received;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.results.spi.verdict.Failure;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * A request to which two builds have responded differently. Immutable.
 *
 * @param step the step by which both builds have had their chance to respond
 * @param part see {@link Received#partsDifferingFrom}
 */
public record ResponseDifference(int step, Responses.Request request, String part, Received build, Received reference) {
    private static final int MAX_SHOWN = 160;

    /** Names it without nodes, steps and values. Its id derives from this text, which therefore must never change. */
    String kind() {
        return CrashReport.printable(request.method() + " returns "
                + switch (part) {
                    case Responses.STATUS -> statusOf(build) + " instead of " + statusOf(reference);
                    case Responses.ITEMS ->
                        build.values().size() > reference.values().size() ? "more items" : "fewer items";
                    default -> "a different value of " + part;
                });
    }

    private static String statusOf(Received received) {
        return received.status().isEmpty() ? "nothing" : received.status();
    }

    /** Returns whether the builds may have done different things, so that all later responses can follow from it. */
    boolean isOutcome() {
        return part.equals(Responses.STATUS) || part.equals(Responses.ITEMS);
    }

    /** Returns whether a play of the same steps has responded in this part as the tested build did. */
    boolean showsIn(Responses played) {
        Set<String> parts = played.of(request, step).partsDifferingFrom(build);
        return !parts.contains(Responses.STATUS)
                && (part.equals(Responses.STATUS) || !(parts.contains(Responses.ITEMS) || parts.contains(part)));
    }

    /** Returns false if no difference of this kind can be in an episode, whatever the reference does in its steps. */
    boolean mayRecurIn(Episode episode) {
        return !part.equals(Responses.STATUS)
                || build.status().isEmpty()
                || new Responses(episode, number -> number).has(request.method(), build.status());
    }

    /** Returns the response of one build, without the first items of a stream that both have received. */
    String show(Function<ResponseDifference, Received> side) {
        int same = 0;
        while (same < Math.min(build.values().size(), reference.values().size())
                && build.values().get(same).equals(reference.values().get(same))) {
            same++;
        }
        Received received = side.apply(this);
        List<String> values = received.values().stream()
                .skip(same)
                .filter(value -> !value.equals("{}"))
                .toList();
        String text = (received.status() + " " + String.join(" ", values)).strip();
        return text.isEmpty() ? "nothing" : Texts.blankControls(text);
    }

    /** Returns it as a failure of the episode that the tested build has played. */
    Hit in(Episode episode) {
        String message = "Response differs: %s. In step %d (%s), the reference returned %s, but this build returned %s."
                .formatted(
                        kind(),
                        request.step(),
                        episode.steps().get(request.step() - 1),
                        Texts.truncate(show(ResponseDifference::reference), MAX_SHOWN),
                        Texts.truncate(show(ResponseDifference::build), MAX_SHOWN));
        Anomaly anomaly = Anomaly.of(Failure.RESPONSE_DIFFERS + " (" + kind() + ")");
        return new Hit(episode, new Failure(Differences.CHECKER, anomaly, "", 1, message), step);
    }
}
