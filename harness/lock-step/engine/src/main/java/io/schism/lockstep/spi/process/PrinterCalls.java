package io.schism.lockstep.spi.process;

import java.io.BufferedWriter;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.Charset;
import shaded.schism.org.objectweb.asm.MethodVisitor;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.Type;

/**
 * Opens the file of a {@code PrintWriter}, a {@code PrintStream} or a {@code Formatter} as a {@link
 * VirtualFileOutputStream}. Public only because rewritten classes call it.
 */
public final class PrinterCalls {
    private static final String SELF = Type.getInternalName(PrinterCalls.class);
    private static final String FILE = "Ljava/io/File;";
    private static final String STRING = "Ljava/lang/String;";
    private static final String LOCALE = "Ljava/util/Locale;";
    private static final String STREAM = "Ljava/io/OutputStream;";
    private static final String WRITER = "Ljava/io/Writer;";

    private PrinterCalls() {}

    /**
     * Precedes the call of a constructor. If that would open a file, emits code that opens it instead, and returns the
     * descriptor of the constructor that takes the result. Otherwise, returns the descriptor unchanged.
     */
    static String openFirst(MethodVisitor code, String owner, String descriptor) {
        if (!descriptor.startsWith(FILE, 1) && !descriptor.startsWith(STRING, 1)) {
            return descriptor;
        }
        Type[] parameters = Type.getArgumentTypes(descriptor);
        String file = parameters[0].getDescriptor();
        String charset = parameters.length > 1 ? parameters[1].getDescriptor() : "";
        return switch (owner) {
            case "java/io/PrintWriter" -> {
                call(code, "writer", file + charset, WRITER);
                yield "(" + WRITER + ")V";
            }
            case "java/io/PrintStream" -> {
                if (charset.isEmpty()) {
                    call(code, "stream", file, STREAM);
                    yield "(" + STREAM + ")V";
                }
                code.visitInsn(Opcodes.SWAP);
                call(code, "stream", file, STREAM);
                code.visitInsn(Opcodes.SWAP);
                code.visitInsn(Opcodes.ICONST_0);
                code.visitInsn(Opcodes.SWAP);
                yield "(" + STREAM + "Z" + charset + ")V";
            }
            case "java/util/Formatter" -> {
                if (parameters.length < 3) {
                    call(code, "writer", file + charset, WRITER);
                    yield "(Ljava/lang/Appendable;)V";
                }
                // Moves the locale below the other arguments, and back.
                code.visitInsn(Opcodes.DUP_X2);
                code.visitInsn(Opcodes.POP);
                call(code, "writer", file + charset, WRITER);
                code.visitInsn(Opcodes.SWAP);
                yield "(Ljava/lang/Appendable;" + LOCALE + ")V";
            }
            default -> descriptor;
        };
    }

    private static void call(MethodVisitor code, String name, String parameters, String result) {
        code.visitMethodInsn(Opcodes.INVOKESTATIC, SELF, name, "(" + parameters + ")" + result, false);
    }

    public static OutputStream stream(String name) throws IOException {
        return stream(new File(name));
    }

    public static OutputStream stream(File file) throws IOException {
        return new VirtualFileOutputStream(file);
    }

    public static Writer writer(String name) throws IOException {
        return writer(new File(name));
    }

    @SuppressWarnings("PreferCharsetOverload") // an unknown name must throw what the JDK throws
    public static Writer writer(String name, String charset) throws IOException {
        return writer(new File(name), charset);
    }

    public static Writer writer(String name, Charset charset) throws IOException {
        return writer(new File(name), charset);
    }

    public static Writer writer(File file) throws IOException {
        return writer(file, Charset.defaultCharset());
    }

    @SuppressWarnings("JdkObsolete") // an unknown name must throw what the JDK throws
    public static Writer writer(File file, String charset) throws IOException {
        return new BufferedWriter(new OutputStreamWriter(stream(file), charset));
    }

    public static Writer writer(File file, Charset charset) throws IOException {
        return new BufferedWriter(new OutputStreamWriter(stream(file), charset));
    }
}
