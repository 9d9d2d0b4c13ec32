package io.schism.cli.spi.console;

import io.schism.base.spi.secret.Secrets;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.Locale;

/**
 * The writer through which every command prints. It shows control characters as JSON escapes, so that text from a
 * history or a tested system cannot move the cursor, change colors or send commands to the terminal. JSON output keeps
 * its meaning. Line feeds and tabs are not escaped. Thread-safe.
 */
public final class SafeWriter extends PrintWriter {
    private final PrintWriter target;

    /** Wraps a writer. Closing this writer also closes the target. */
    SafeWriter(PrintWriter target) {
        super(new Escaping(target), true);
        this.target = target;
    }

    /**
     * Prints text masked, but without escaping, for Schism's own escape sequences. Any external text in it must already be
     * sanitized.
     */
    static void printTrusted(PrintWriter out, String text) {
        if (out instanceof SafeWriter safe) {
            printTrusted(safe.target, text);
        } else {
            out.print(Secrets.maskOutput(text));
        }
    }

    /**
     * Returns the text with its secrets masked, and with C0, C1 and bidirectional control characters escaped, except
     * line feeds and tabs.
     */
    public static String escape(String raw) {
        String text = Secrets.maskOutput(raw);
        StringBuilder escaped = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            boolean lineEnd = next == '\n' || (next == '\r' && text.startsWith("\n", i + 1));
            boolean bidirectional = (next >= 0x202a && next <= 0x202e) || (next >= 0x2066 && next <= 0x2069);
            if (bidirectional || (Character.isISOControl(next) && !lineEnd && next != '\t')) {
                escaped.append(String.format(Locale.ROOT, "\\u%04x", (int) next));
            } else {
                escaped.append(next);
            }
        }
        return escaped.toString();
    }

    @Override
    public boolean checkError() {
        return target.checkError();
    }

    private static final class Escaping extends Writer {
        private final PrintWriter target;

        Escaping(PrintWriter target) {
            this.target = target;
        }

        @Override
        public void write(char[] buffer, int offset, int length) {
            target.write(escape(new String(buffer, offset, length)));
        }

        @Override
        public void flush() {
            target.flush();
        }

        @Override
        public void close() {
            target.close();
        }
    }
}
