package io.schism.base.spi.linkage;

import io.schism.base.spi.linkage.Thrown.Frame;
import io.schism.base.spi.text.Texts;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Explains one linkage error. The JVM names the classes only in its message, so this parses HotSpot's wording. Any
 * other message is shown as it is, with the caller's jar.
 */
final class LinkageExplanation {
    private static final int MAX_MESSAGE_LENGTH = 300;
    private static final int CLASS_FILE_VERSION_OFFSET = 44;
    private static final String UNKNOWN_CALLER = "a class";

    private static final Pattern CLASS_NAME = Pattern.compile("[\\p{L}_$][\\p{L}\\d_$]*+([./][\\p{L}\\d_$]++)*+");

    /** Finds a quoted member such as {@code 'int lib.Util.twice(int)'}, and captures its class. */
    private static final Pattern MEMBER = Pattern.compile("(?<!\\S)'[^'(]* (?:([^' (]+)\\.)?[^' (.]+(?:\\([^']*)?'");

    private static final Pattern LOADED_TWICE =
            Pattern.compile("(?:Class objects for the type|wants to load (?:abstract )?\\w+) (\\S+?)\\.?\\s");
    private static final Pattern TOO_NEW =
            Pattern.compile("(\\S+) has been compiled by a more recent .*?class file version (\\d{1,4})");
    private static final Pattern NOT_INITIALIZED = Pattern.compile("Could not initialize class (\\S+)");

    /** Matches the JVM's record of an earlier failure of a static initializer. */
    private static final Pattern EARLIER_FAILURE =
            Pattern.compile("Exception ([^\\s:]+)(?:: (.*))? \\[in thread .*", Pattern.DOTALL);

    private final Thrown error;
    private final ClassOrigins origins;
    private final Optional<String> caller;

    private LinkageExplanation(Thrown error, ClassOrigins origins, Optional<String> loading) {
        this.error = error;
        this.origins = origins;
        this.caller = loading.or(() -> firstOutsideJdk(error).map(Frame::className));
    }

    /**
     * Explains the innermost linkage error of a chain; empty if there is none.
     *
     * @param chain a throwable, followed by its causes
     * @param loading the class that failed to load, if the stack trace shows only the code that loaded it
     */
    static Optional<String> of(List<Thrown> chain, ClassOrigins origins, Optional<String> loading) {
        List<Thrown> causes =
                chain.stream().flatMap(LinkageExplanation::withEarlierFailure).toList();
        for (int i = causes.size() - 1; i >= 0; i--) {
            Thrown error = causes.get(i);
            if (error.linkage()) {
                LinkageExplanation explanation = new LinkageExplanation(error, origins, loading);
                return Optional.of(explanation.describe(causes.subList(i + 1, causes.size())));
            }
        }
        return Optional.empty();
    }

    /** After the first use of a class, the JVM keeps only the text and the stack trace of its initializer's failure. */
    private static Stream<Thrown> withEarlierFailure(Thrown thrown) {
        Matcher earlier = EARLIER_FAILURE.matcher(thrown.message());
        if (!thrown.is(ExceptionInInitializerError.class) || !earlier.matches()) {
            return Stream.of(thrown);
        }
        String type = earlier.group(1);
        String message = Optional.ofNullable(earlier.group(2)).orElse("");
        return Stream.of(thrown, new Thrown(type, message, thrown.frames(), LinkageLog.isLinkageError(type)));
    }

    private String describe(List<Thrown> causes) {
        if (error.is(ExceptionInInitializerError.class)) {
            return failedInitializer(causes.isEmpty() ? List.of(error) : causes);
        }
        return match(NOT_INITIALIZED)
                .map(found -> "the static initializer of " + origins.describe(found.group(1))
                        + " failed earlier; fix the first error of that class")
                .or(this::missingClass)
                .or(() -> match(TOO_NEW).map(this::tooNew))
                .or(() -> match(LOADED_TWICE).map(this::loadedTwice))
                .orElseGet(() -> mismatch(causes));
    }

    private String failedInitializer(List<Thrown> causes) {
        String initializer = causes.stream()
                .flatMap(cause -> cause.frames().stream())
                .filter(frame -> frame.method().equals("<clinit>"))
                .findFirst()
                .map(frame -> "the static initializer of " + origins.describe(frame.className()))
                .orElse("a static initializer");
        Thrown cause = causes.get(0);
        Thrown root = causes.getLast();
        return initializer + " threw " + text(cause.type(), cause)
                + firstOutsideJdk(cause).map(frame -> " at " + frame.source()).orElse("")
                + (cause.message().contains(root.message()) ? "" : ", caused by " + text(root.type(), root))
                + "; fix that cause";
    }

    private Optional<String> missingClass() {
        String name = error.message().replace('/', '.');
        if (!error.is(NoClassDefFoundError.class) || !CLASS_NAME.matcher(name).matches() || origins.has(name)) {
            return Optional.empty();
        }
        return Optional.of(user() + " needs " + name + ", which no jar on the class path has; add the dependency");
    }

    private String tooNew(MatchResult found) {
        int release = Integer.parseInt(found.group(2)) - CLASS_FILE_VERSION_OFFSET;
        return origins.describe(found.group(1).replace('/', '.'))
                + caller.map(name -> ", which " + origins.describe(name) + " uses,")
                        .orElse("") + " needs Java " + release
                + "; use that JDK, or a build for an older one";
    }

    private String loadedTwice(MatchResult found) {
        return caller.map(origins::describe).orElse(UNKNOWN_CALLER) + " gets two copies of "
                + origins.describe(found.group(1)) + " from different class loaders; remove one of them";
    }

    private String mismatch(List<Thrown> causes) {
        List<String> named = namedClasses();
        // A message with two classes names both sides, such as a class and the interface that it does not implement.
        List<String> sides = (named.size() > 1
                        ? named.stream()
                        : Stream.concat(Stream.of(caller.orElse(UNKNOWN_CALLER)), named.stream()))
                .distinct()
                .limit(2)
                .map(origins::describe)
                .toList();
        String detail = " (" + text(error.type().replaceFirst("^java\\.lang\\.", ""), error)
                + (causes.isEmpty() ? "" : ", caused by " + text(causes.get(0).type(), causes.get(0))) + ")";
        return sides.size() == 2
                ? String.join(" is incompatible with ", sides) + detail + "; use versions that match"
                : user() + " cannot be linked" + detail + "; check the versions of its dependencies";
    }

    private List<String> namedClasses() {
        return CLASS_NAME
                .matcher(MEMBER.matcher(error.message()).replaceAll("$1"))
                .results()
                .map(name -> name.group().replace('/', '.'))
                .distinct()
                .filter(origins::has)
                .toList();
    }

    /** Describes the code that needed the class. If the JDK threw, the caller has only triggered its loading. */
    private String user() {
        boolean indirect = error.frames().stream().limit(1).anyMatch(Frame::inJdk)
                && caller.equals(firstOutsideJdk(error).map(Frame::className));
        return caller.map(name -> (indirect ? "a class used by " : "") + origins.describe(name))
                .orElse(UNKNOWN_CALLER);
    }

    private Optional<MatchResult> match(Pattern pattern) {
        return pattern.matcher(error.message()).results().findFirst();
    }

    /** Returns the first frame outside the JDK, and outside the class loader that the JVM called. */
    private static Optional<Frame> firstOutsideJdk(Thrown thrown) {
        List<Frame> frames = thrown.frames();
        int afterLoader = frames.stream().map(Frame::method).toList().lastIndexOf("loadClass") + 1;
        return frames.stream().skip(afterLoader).filter(frame -> !frame.inJdk()).findFirst();
    }

    private static String text(String type, Thrown thrown) {
        String message = Texts.blankControls(
                Texts.head(thrown.message().lines().findFirst().orElse(""), MAX_MESSAGE_LENGTH));
        return message.isEmpty() ? type : type + ": " + message;
    }
}
