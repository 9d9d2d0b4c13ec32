package io.schism.checkers.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import shaded.schism.org.apache.commons.io.input.CloseShieldInputStream;

/** Skips the prompt, title, comment or code fence above a pasted JSON or EDN history. Stateless. */
final class Preamble {
    /** Matches a line that opens the first map or object, or the list around it. */
    private static final Pattern START = Pattern.compile(
            "^[ \\t]*+(?:[\\[(]\\s*+)?(?:#[\\w./:-]++ ?)?\\{\\s*+[\":]", Pattern.MULTILINE | Pattern.UNIX_LINES);

    /** Matches the rest of an operation, or an operation of Jepsen's text format. Neither may be skipped. */
    private static final Pattern DATA = Pattern.compile("[{}\\x00]|:(invoke|ok|fail|info)\\b");

    private static final Pattern TYPE = Pattern.compile("(:type|\"type\"\\s*:)\\s*[:\"](invoke|ok|fail|info)\\b");

    private Preamble() {}

    /**
     * Returns the stream with empty lines in place of its preamble, so that line numbers stay right.
     *
     * @param source UTF-8 with support for marks, as the result has too
     */
    static InputStream skip(InputStream source) throws IOException {
        String head = Format.head(source);
        Matcher start = START.matcher(head);
        if (!start.find() || start.start() == 0) {
            return source;
        }
        String above = head.substring(0, start.start());
        if (DATA.matcher(above).find()
                || count(above, "[(") != count(above, "])")
                || !startsWithOperation(head.substring(start.start()))) {
            return source;
        }
        source.skipNBytes(above.length());
        byte[] emptyLines = "\n".repeat(count(above, "\n")).getBytes(ISO_8859_1);
        return new BufferedInputStream(
                new SequenceInputStream(new ByteArrayInputStream(emptyLines), CloseShieldInputStream.wrap(source))) {
            @Override
            public void close() throws IOException {
                // The sequence would close the user's stream at its end.
                source.close();
            }
        };
    }

    /** Tells a history from other maps, such as the test that a Jepsen log prints before its operations. */
    private static boolean startsWithOperation(String text) throws IOException {
        int lineEnd = text.indexOf('\n', text.indexOf('}'));
        return TYPE.matcher(lineEnd < 0 ? text : text.substring(0, lineEnd)).find() || RowSource.matchesHead(text);
    }

    private static int count(String text, String characters) {
        return (int) text.chars()
                .filter(character -> characters.indexOf(character) >= 0)
                .count();
    }
}
