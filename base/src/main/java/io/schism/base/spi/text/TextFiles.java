package io.schism.base.spi.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.schism.base.InputException;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Path;
import java.util.regex.Pattern;
import shaded.schism.org.apache.commons.io.ByteOrderMark;
import shaded.schism.org.apache.commons.io.IOUtils;
import shaded.schism.org.apache.commons.io.input.BOMInputStream;
import shaded.schism.org.apache.commons.io.input.ProxyReader;
import shaded.schism.org.apache.commons.io.input.ReaderInputStream;

/** Opens a user's text, which may be gzipped, and is UTF-8, or UTF-16 with a byte order mark. Stateless. */
public final class TextFiles {
    /** Zeros at the very end are left to the caller, because a power failure can leave them in a log. */
    private static final Pattern INNER_ZERO = Pattern.compile("\\x00[^\\x00]");

    private TextFiles() {}

    /**
     * Reads a whole file or pipe.
     *
     * @throws InputException if it cannot be read or decoded, or is too long; the message names the file and the cause
     */
    public static String read(Path file) {
        String name = file.toString();
        int limit = InputLimit.FILE_LENGTH.value();
        StringWriter text = new StringWriter();
        try (InputStream bytes = new FileInputStream(name);
                Reader reader = decode(open(bytes, name), name, CodingErrorAction.REPORT)) {
            if (IOUtils.copyLarge(reader, text, 0, limit + 1L) > limit) {
                throw InputLimit.FILE_LENGTH.exceededBy(name, "check that it is the right file");
            }
        } catch (IOException e) {
            throw new InputException("cannot read " + e.getMessage() + "; check the path", e);
        }
        if (INNER_ZERO.matcher(text.getBuffer()).find()) {
            throw new InputException(name + " has zero bytes, as UTF-16 and binary files do; save it as UTF-8");
        }
        return text.toString();
    }

    /**
     * Returns the text of a stream as UTF-8, without its byte order mark. The result supports marks.
     *
     * <p>UTF-8 passes unchecked, so that a parser of bytes need not decode it twice, and can drop a last line that ends
     * within a character. Such a parser reports invalid bytes with {@link #undecodable}; others use {@link #decode}.
     *
     * @param name the name of the stream in messages
     * @see Decompression#open
     */
    public static InputStream open(InputStream bytes, String name) throws IOException {
        BOMInputStream text = BOMInputStream.builder()
                .setInputStream(Decompression.open(bytes, name))
                .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                .get();
        Charset charset = text.hasBOM() ? Charset.forName(text.getBOMCharsetName()) : UTF_8;
        return new BufferedInputStream(
                charset.equals(UTF_8)
                        ? text
                        : ReaderInputStream.builder()
                                .setReader(reader(text, charset, name, CodingErrorAction.REPORT))
                                .setCharset(UTF_8)
                                .get());
    }

    /**
     * Returns the characters of a stream from {@link #open}.
     *
     * @param undecodable {@code REPORT} makes reading throw an {@link InputException} that names the encoding;
     *     {@code REPLACE} suits logs, into which a program may print any bytes
     */
    public static BufferedReader decode(InputStream utf8, String name, CodingErrorAction undecodable) {
        return new BufferedReader(reader(utf8, UTF_8, name, undecodable));
    }

    /** Says that an input has bytes which are invalid in its encoding, and how to fix that. */
    public static String undecodable(String name, Charset charset) {
        return name + " is not valid " + charset + "; save it as UTF-8";
    }

    private static Reader reader(InputStream bytes, Charset charset, String name, CodingErrorAction undecodable) {
        return new ProxyReader(new InputStreamReader(bytes, charset.newDecoder().onMalformedInput(undecodable))) {
            @Override
            protected void handleIOException(IOException e) throws IOException {
                if (e instanceof CharacterCodingException) {
                    throw new InputException(undecodable(name, charset), e);
                }
                throw e;
            }
        };
    }
}
