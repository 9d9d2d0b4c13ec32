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

/** Opens a user's text, which may be gzipped, and is UTF-8 unless a byte order mark says otherwise. Stateless. */
public final class TextFiles {
    private static final int SAMPLE_BYTES = 8_192;

    /** Text that no program prints on purpose. A run counts once, because a crash leaves whole blocks of zeros. */
    private static final Pattern DAMAGE = Pattern.compile("[\\x00-\\x06\\x10-\\x19\\x{FFFD}]++");

    private TextFiles() {}

    /**
     * Reads a whole file or pipe.
     *
     * @throws InputException if it cannot be read or decoded, or is too long; the message names the file and the cause
     */
    public static String read(Path file) {
        int limit = InputLimit.FILE_LENGTH.value();
        StringWriter text = new StringWriter();
        try (InputStream bytes = new FileInputStream(file.toFile());
                Reader reader = open(bytes, file.toString(), CodingErrorAction.REPORT)) {
            if (IOUtils.copyLarge(reader, text, 0, limit + 1L) > limit) {
                throw InputLimit.FILE_LENGTH.exceededBy(file.toString(), "check that it is the right file");
            }
            return text.toString();
        } catch (IOException e) {
            throw new InputException("cannot read " + e.getMessage() + "; check the path", e);
        }
    }

    /**
     * Decompresses and decodes a stream, without its byte order mark.
     *
     * @param name the name of the stream in messages
     * @param undecodable {@code REPORT} makes reading throw an {@link InputException} that names the encoding;
     *     {@code REPLACE} suits logs, into which a program may print any bytes
     * @throws InputException if the stream does not start like text; also see {@link Decompression#open}
     */
    public static BufferedReader open(InputStream bytes, String name, CodingErrorAction undecodable)
            throws IOException {
        return decode(marked(bytes, name), name, undecodable);
    }

    /**
     * Returns the text of {@link #open} as UTF-8, for parsers that read bytes. Bytes that are UTF-8 already pass
     * unchecked, so the parser reports invalid ones with {@link #undecodable}. The result supports marks.
     */
    public static InputStream openUtf8(InputStream bytes, String name) throws IOException {
        BOMInputStream marked = marked(bytes, name);
        return new BufferedInputStream(
                charsetOf(marked).equals(UTF_8)
                        ? marked
                        : ReaderInputStream.builder()
                                .setReader(decode(marked, name, CodingErrorAction.REPORT))
                                .setCharset(UTF_8)
                                .get());
    }

    /** Says that an input has bytes which are invalid in its encoding, and how to fix that. */
    public static String undecodable(String name, Charset charset) {
        return name + " is not valid " + charset + "; save it as UTF-8";
    }

    private static BOMInputStream marked(InputStream bytes, String name) throws IOException {
        return BOMInputStream.builder()
                .setInputStream(Decompression.open(bytes, name))
                .setByteOrderMarks(
                        ByteOrderMark.UTF_8,
                        ByteOrderMark.UTF_16LE,
                        ByteOrderMark.UTF_16BE,
                        ByteOrderMark.UTF_32LE,
                        ByteOrderMark.UTF_32BE)
                .get();
    }

    private static Charset charsetOf(BOMInputStream marked) throws IOException {
        return marked.hasBOM() ? Charset.forName(marked.getBOMCharsetName()) : UTF_8;
    }

    private static BufferedReader decode(BOMInputStream marked, String name, CodingErrorAction undecodable)
            throws IOException {
        Charset charset = charsetOf(marked);
        InputStream content = new BufferedInputStream(marked, SAMPLE_BYTES);
        content.mark(SAMPLE_BYTES);
        if (!isText(new String(content.readNBytes(SAMPLE_BYTES), charset))) {
            throw new InputException(name + " is not valid " + charset + " but binary data, such as xz, zstd or UTF-16"
                    + " without a byte order mark; decompress it, or save it as UTF-8");
        }
        content.reset();
        Reader text = new InputStreamReader(content, charset.newDecoder().onMalformedInput(undecodable));
        return new BufferedReader(new ProxyReader(text) {
            @Override
            protected void handleIOException(IOException e) throws IOException {
                if (e instanceof CharacterCodingException) {
                    throw new InputException(undecodable(name, charset), e);
                }
                throw e;
            }
        });
    }

    /** Tells stray bytes in a text from binary data, which is damaged every few characters. */
    private static boolean isText(String sample) {
        long damaged = DAMAGE.matcher(sample).results().count();
        return damaged <= 2
                || damaged * 10 < DAMAGE.matcher(sample).replaceAll("").length();
    }
}
