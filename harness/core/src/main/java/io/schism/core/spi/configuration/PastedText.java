package io.schism.core.spi.configuration;

import io.schism.base.spi.input.YamlText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Blanks the titles, prompts and code fences around a pasted configuration. The other lines keep their numbers. */
final class PastedText {
    private static final Pattern FENCE = Pattern.compile("(?:```|~~~)[`~]*+ ?[\\w.-]*+\\s*");
    private static final Pattern PROMPT = Pattern.compile(
            "(?:\\[?[\\w.-]++@[^$#%=]*+[$#%]|[\\w.-]++:[~/]\\S* ?[$#]|(?:PS )?[A-Z]:\\\\[^>]*+>|\\w*sh-[\\d.]++[$#]|[$%❯])"
                    + "(?:\\s.*)?");

    /** A line that configures something in a script, so that it is no title. */
    private static final Pattern CODE = Pattern.compile("(?:export +)?[\\w.-]+ *=.*|--?\\w.*|\\[\\w+]|.*\\\\");

    private static final Pattern CAPTION = Pattern.compile("[\\w./-]+:(?: .*)?");

    /** A prompt that names its host, with a command that prints something. */
    private static final Pattern HOST_PROMPT =
            Pattern.compile("\\[?[\\w.-]++@([\\w.-]++)[^$#%=]*+[$#%] ++(?!ssh |cd |exit|logout|sudo -|su\\b)\\S.*");

    private static final String UNNAMED_HOST = "the first host";

    private final List<String> lines;
    private final Pattern start;

    private PastedText(String text, String program) {
        lines = new ArrayList<>(text.lines().toList());
        start = Pattern.compile("[\\s/]" + Pattern.quote(program) + " +--(?!namespace|output|format|no-pager)");
    }

    /** @param program the name of the system's executable, whose start is content even behind a prompt */
    static String skip(String text, String program) {
        return text.startsWith("#!") ? text : new PastedText(text, program).blank();
    }

    /** Splits a terminal session by the hosts that its prompts name; empty if it has no such prompt. */
    static Map<String, StringBuilder> byHost(String text) {
        Map<String, StringBuilder> parts = new LinkedHashMap<>();
        StringBuilder part = new StringBuilder();
        for (String line : text.lines().toList()) {
            Matcher prompt = HOST_PROMPT.matcher(line);
            if (prompt.matches()) {
                if (parts.isEmpty() && ConfigurationParser.TIMEOUT.matcher(part).find()) {
                    parts.put(UNNAMED_HOST, part); // the selection began below its prompt
                }
                part = parts.computeIfAbsent(prompt.group(1), host -> new StringBuilder());
            }
            part.append(line).append('\n');
        }
        // A prompt below the only output belongs to the same host.
        return parts.size() == 2 && parts.containsKey(UNNAMED_HOST) ? Map.of() : parts;
    }

    private String blank() {
        lines.replaceAll(line -> FENCE.matcher(line).matches() || isIdlePrompt(line) ? "" : line);
        List<Integer> content = IntStream.range(0, lines.size())
                .filter(i -> !line(i).isEmpty() && !line(i).startsWith("#"))
                .boxed()
                .toList();
        if (content.size() > 1 && isCaption(content.get(0), content.get(1))) {
            lines.set(content.get(0), "");
        }
        // A script has no first line by which to tell it from a title, and its parser passes over prose.
        if (!blankAbove(i -> line(i).startsWith("<") || YamlText.canStartWith(line(i)))) {
            blankAbove(i -> line(i).matches("[\\w-]+\\.[\\w.-]+ *=.*") || isProperty(i));
        }
        return String.join("\n", lines) + "\n";
    }

    private boolean isProperty(int index) {
        return ConfigurationParser.PROPERTY.matcher(line(index)).matches()
                && line(index).split("\\s+", -1).length == 2;
    }

    /** Returns whether a line is a prompt with a command that only prints the configuration. */
    private boolean isIdlePrompt(String line) {
        return PROMPT.matcher(line).matches()
                && !line.endsWith("\\")
                && !line.contains("export ")
                && !(ConfigurationParser.TIMEOUT.matcher(line).find() && line.matches(".*[= ]\\d\\d.*"))
                && (!start.matcher(line).find() || line.matches(".*\\b(?:kubectl|inspect|systemctl|grep)\\b.*"));
    }

    /** Returns whether a line such as {@code cp1:} looks like YAML, but stands above something else. */
    private boolean isCaption(int index, int next) {
        return CAPTION.matcher(lines.get(index)).matches()
                && !ConfigurationParser.TIMEOUT.matcher(line(index)).find()
                && (CODE.matcher(lines.get(next)).matches() || lines.get(next).matches("[<{\\[].*"))
                && !Character.isWhitespace(lines.get(next).charAt(0))
                && !lines.get(next).matches("\\{[{%].*");
    }

    /** Blanks the lines above the first that starts a format, if all of them are prose or comments. */
    private boolean blankAbove(IntPredicate startsFormat) {
        for (int i = 0; i < lines.size(); i++) {
            if (startsFormat.test(i)) {
                lines.subList(0, i).replaceAll(line -> "");
                return true;
            }
            if (!line(i).startsWith("#")
                    && (CODE.matcher(line(i)).matches()
                            || start.matcher(" " + line(i)).find()
                            || ConfigurationParser.TIMEOUT.matcher(line(i)).find())) {
                return false;
            }
        }
        return false;
    }

    private String line(int index) {
        return lines.get(index).strip();
    }
}
