package io.schism.harness.lessons;

import java.util.List;
import java.util.Optional;
import java.util.PrimitiveIterator;

/** A learner with scripted answers. An empty script means non-interactive mode. */
final class Scripted implements Play.Learner {
    private final boolean absent;
    private final PrimitiveIterator.OfInt answers;
    private final List<String> read;

    Scripted(String answers, List<String> read) {
        this.absent = answers.isEmpty();
        this.answers = answers.chars().iterator();
        this.read = read;
    }

    @Override
    public void read(String text) {
        read.add(text);
    }

    @Override
    public Optional<Character> choose(int choices) {
        return absent ? Optional.empty() : Optional.of((char) answers.nextInt());
    }
}
