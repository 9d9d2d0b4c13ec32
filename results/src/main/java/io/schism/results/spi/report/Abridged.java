package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import java.util.ArrayList;
import java.util.List;

/** Shortens what a tested system has produced, and marks every omission. */
final class Abridged {
    private static final int MAX_CHARACTERS = 400;

    private Abridged() {}

    /** Returns one printable line of limited length. */
    static String line(String text) {
        return Texts.truncate(Texts.oneLine(text), MAX_CHARACTERS);
    }

    /** Returns the first and the last items, each as a {@link #line}, with a count of those in between. */
    static List<String> list(List<String> items, int first, int last) {
        List<String> shown = new ArrayList<>(items);
        int omitted = items.size() - first - last;
        if (omitted > 1) {
            shown.subList(first, first + omitted).clear();
            shown.add(first, "… " + Formats.count(omitted) + " more");
        }
        return shown.stream().map(Abridged::line).toList();
    }
}
