package io.schism.base.spi.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.schism.base.InputException;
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
import shaded.schism.org.apache.commons.io.ByteOrderMark;
import shaded.schism.org.apache.commons.io.IOUtils;
import shaded.schism.org.apache.commons.io.input.BOMInputStream;
import shaded.schism.org.apache.commons.io.input.ProxyReader;

/** Opens a user's text, which is UTF-8 unless it starts with the byte order mark of UTF-16. Stateless. */
public final class TextFiles {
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
     * Decodes a stream, without its byte order mark.
     *
     * @param name the name of the stream in messages
     * @param undecodable {@code REPORT} makes reading throw an {@link InputException} that names the encoding;
     *     {@code REPLACE} suits logs, into which a program may print any bytes
     */
    public static BufferedReader open(InputStream bytes, String name, CodingErrorAction undecodable)
            throws IOException {
        BOMInputStream content = BOMInputStream.builder()
                .setInputStream(bytes)
                .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                .get();
        Charset charset = content.hasBOM() ? Charset.forName(content.getBOMCharsetName()) : UTF_8;
        Reader text = new InputStreamReader(content, charset.newDecoder().onMalformedInput(undecodable));
        return new BufferedReader(new ProxyReader(text) {
            @Override
            protected void handleIOException(IOException e) throws IOException {
                if (e instanceof CharacterCodingException) {
                    throw new InputException(name + " is not valid " + charset + "; save it as UTF-8", e);
                }
                throw e;
            }
        });
    }
}
