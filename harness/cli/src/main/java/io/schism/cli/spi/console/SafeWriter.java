package io.schism.cli.spi.console;

import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.ConsoleText;
import java.io.PrintWriter;
import java.io.Writer;

/**
 * The writer through which every command prints. It masks secrets, and {@linkplain ConsoleText escapes} what would act
 * on the console. {@code println} prints exactly one line of bounded length, so it suits any text from a history or a
 * tested system. {@code print} keeps line breaks and cuts nothing, so use it for JSON and other documents. Thread-safe.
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

    /** Returns a text with its secrets masked, as one {@linkplain ConsoleText#line line}. */
    public static String line(String text) {
        return ConsoleText.line(Secrets.maskOutput(text));
    }

    /** Prints a text as one {@link #line}, whatever it holds. */
    @Override
    public void println(String text) {
        super.println(line(text));
    }

    @Override
    public void println(Object value) {
        println(String.valueOf(value));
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
            target.write(ConsoleText.escape(Secrets.maskOutput(new String(buffer, offset, length))));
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
