package io.schism.sofajraft.spi;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A correct state machine that accepts any command. Its state, and every response, is a hash of the commands so far.
 */
final class JraftControl extends BuiltInMachine {
    private final AtomicLong hash = new AtomicLong();

    @Override
    byte[] apply(long index, byte[] command) {
        hash.set(31 * hash.get() + Arrays.hashCode(command));
        return read(command);
    }

    @Override
    byte[] read(byte[] query) {
        return Long.toHexString(hash.get()).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    void save(OutputStream out) throws IOException {
        new DataOutputStream(out).writeLong(hash.get());
    }

    @Override
    void load(InputStream in) throws IOException {
        hash.set(new DataInputStream(in).readLong());
    }
}
