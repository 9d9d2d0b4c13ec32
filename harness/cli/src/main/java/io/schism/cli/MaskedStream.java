package io.schism.cli;

import io.schism.base.spi.secret.Secrets;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Masks the secrets in what plug-ins and their libraries print. It holds nothing back, so it sees one write at a time. */
final class MaskedStream extends FilterOutputStream {
    private MaskedStream(OutputStream target) {
        super(target);
    }

    static PrintStream of(OutputStream target) {
        return new PrintStream(new MaskedStream(target), true, StandardCharsets.UTF_8);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        String text = new String(bytes, offset, length, StandardCharsets.ISO_8859_1);
        out.write(Secrets.maskMessage(text).getBytes(StandardCharsets.ISO_8859_1));
    }
}
