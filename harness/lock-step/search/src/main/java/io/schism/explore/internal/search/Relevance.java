package io.schism.explore.internal.search;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Ranks settings by the words that they share with the names in a change, weighted by TF-IDF (Saha et al., "An
 * Information Retrieval Approach for Regression Test Prioritization Based on Program Changes", ICSE 2015). Immutable.
 */
final class Relevance {
    private static final Pattern WORD_BOUNDARY =
            Pattern.compile("[^A-Za-z]+|(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])");
    private static final Pattern ENDING = Pattern.compile("(?<=...)(i?ed|ies|ing|ions?|ers?|es?|s|y)$");
    private static final int MIN_WORD = 3;

    /** A stem of at least this length also matches the words that it abbreviates, as {@code conf} does. */
    private static final int MIN_ABBREVIATION = 4;

    private final List<String> query;

    /** Creates a ranking for names in camel case or with any separators. */
    Relevance(Collection<String> changedNames) {
        query = changedNames.stream()
                .flatMap(Relevance::stems)
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Returns the candidates that match the change, best first. A word that occurs in every candidate has no weight.
     */
    <T> List<T> rank(List<T> candidates, Function<T, String> text) {
        if (query.isEmpty()) {
            return List.of();
        }
        List<List<String>> documents =
                candidates.stream().map(text).map(each -> stems(each).toList()).toList();
        double[] scores = new double[documents.size()];
        for (String term : query) {
            List<Double> frequencies =
                    documents.stream().map(words -> frequency(term, words)).toList();
            long matching =
                    frequencies.stream().filter(frequency -> frequency > 0).count();
            for (int i = 0; i < scores.length && matching > 0; i++) {
                scores[i] += Math.sqrt(frequencies.get(i)) * Math.log((double) scores.length / matching);
            }
        }
        return IntStream.range(0, scores.length)
                .filter(i -> scores[i] > 0)
                .boxed()
                .sorted(Comparator.comparingDouble(i -> -scores[i]))
                .map(candidates::get)
                .toList();
    }

    private static double frequency(String term, List<String> words) {
        return (double) words.stream().filter(word -> matches(term, word)).count() / Math.max(1, words.size());
    }

    private static boolean matches(String one, String other) {
        int shorter = Math.min(one.length(), other.length());
        return one.equals(other) || (shorter >= MIN_ABBREVIATION && one.regionMatches(0, other, 0, shorter));
    }

    private static Stream<String> stems(String text) {
        return WORD_BOUNDARY
                .splitAsStream(text)
                .filter(word -> word.length() >= MIN_WORD)
                .map(word -> ENDING.matcher(word.toLowerCase(Locale.ROOT)).replaceFirst(""));
    }
}
