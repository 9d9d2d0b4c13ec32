package io.schism.core.spi.configuration;

import java.util.List;
import java.util.regex.Pattern;

/** Tells the commands that run a program from those that only name it, such as {@code sudo useradd etcd}. */
final class Launchers {
    /** The commands and keywords that run the rest of their line. */
    private static final Pattern WRAPPER =
            Pattern.compile("(?:.*/)?(?:exec|env|sudo|nohup|nice|ionice|then|else|do|tini"
                    + "|dumb-init|gosu|su-exec|setpriv|runuser|chpst|taskset|numactl|chrt|timeout|stdbuf|setsid|time)");

    private static final Pattern TAKES_A_WORD = Pattern.compile("-[^-=]|--[^=]+|(?:.*/)?(?:gosu|su-exec)");

    /** An option, an assignment, a number, a list of CPUs or a variable. */
    private static final Pattern OPERAND = Pattern.compile("(?s)[-$\\d].*|\\w+=.*");

    private static final Pattern ENGINE = Pattern.compile("(?:.*/)?(?:docker|podman)");

    private Launchers() {}

    /** Returns whether a command runs the word at an index above 0. */
    static boolean runs(List<String> words, int index) {
        List<String> before = words.subList(0, index);
        String first = before.getFirst();
        if (!(WRAPPER.matcher(first).matches() || isEngine(first) || first.matches("(?s)\\w+=.*"))
                || before.getLast().matches("--(?:name|hostname|network|net|user)|-[ughp]|(?:.*/)?(?:gosu|su-exec)")) {
            return false;
        }
        // No other command has the server's flags, whatever stands before them.
        if (words.stream()
                .skip(index + 1L)
                .filter(word -> word.startsWith("-"))
                .map(word -> word.replaceFirst("^--?", "").split("=", 2)[0])
                .anyMatch(flag -> ServerKeys.ETCD.identifies(flag) || flag.equals("config-file"))) {
            return true;
        }
        for (int i = 0; i < index; i++) {
            String word = words.get(i);
            if (isEngine(word)) {
                List<String> rest = words.subList(i + 1, index);
                return rest.contains("run")
                        || (rest.contains("create") && !rest.getFirst().matches("volume|network|secret|config|pod"));
            }
            if (!WRAPPER.matcher(word).matches()
                    && !OPERAND.matcher(word).matches()
                    && !TAKES_A_WORD.matcher(words.get(i - 1)).matches()) {
                return false;
            }
        }
        return true;
    }

    static boolean isEngine(String word) {
        return ENGINE.matcher(word).matches();
    }
}
