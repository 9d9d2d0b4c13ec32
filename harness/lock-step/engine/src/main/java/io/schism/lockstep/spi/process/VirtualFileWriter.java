package io.schism.lockstep.spi.process;

import java.io.File;
import java.io.FileDescriptor;
import java.io.FileWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.Charset;

/** Takes the place of its superclass; see {@link FileCalls}. Public only because rewritten classes create it. */
public class VirtualFileWriter extends FileWriter {
    private final OutputStreamWriter out;

    public VirtualFileWriter(String name) throws IOException {
        this(name, false);
    }

    public VirtualFileWriter(String name, boolean append) throws IOException {
        this(name, Charset.defaultCharset(), append);
    }

    public VirtualFileWriter(String name, Charset charset) throws IOException {
        this(name, charset, false);
    }

    public VirtualFileWriter(String name, Charset charset, boolean append) throws IOException {
        this(new File(name), charset, append);
    }

    public VirtualFileWriter(File file) throws IOException {
        this(file, false);
    }

    public VirtualFileWriter(File file, boolean append) throws IOException {
        this(file, Charset.defaultCharset(), append);
    }

    public VirtualFileWriter(File file, Charset charset) throws IOException {
        this(file, charset, false);
    }

    public VirtualFileWriter(File file, Charset charset, boolean append) throws IOException {
        this(new VirtualFileOutputStream(file, append), charset);
    }

    public VirtualFileWriter(FileDescriptor descriptor) {
        this(new VirtualFileOutputStream(descriptor), Charset.defaultCharset());
    }

    /** The superclass accepts no stream, so it gets an invalid descriptor, which it never uses. */
    private VirtualFileWriter(OutputStream stream, Charset charset) {
        super(new FileDescriptor());
        out = new OutputStreamWriter(stream, charset);
    }

    @Override
    public String getEncoding() {
        return out.getEncoding();
    }

    @Override
    public void write(int character) throws IOException {
        out.write(character);
    }

    @Override
    public void write(char[] characters, int offset, int length) throws IOException {
        out.write(characters, offset, length);
    }

    @Override
    public void write(String text, int offset, int length) throws IOException {
        out.write(text, offset, length);
    }

    @Override
    public Writer append(CharSequence text) throws IOException {
        out.append(text);
        return this;
    }

    @Override
    public void flush() throws IOException {
        out.flush();
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
