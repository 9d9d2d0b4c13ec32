package io.schism.api.application;

import io.schism.api.spi.library.JdkLoader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Enumeration;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.org.objectweb.asm.ClassReader;
import shaded.schism.org.objectweb.asm.ClassVisitor;
import shaded.schism.org.objectweb.asm.ClassWriter;
import shaded.schism.org.objectweb.asm.MethodVisitor;
import shaded.schism.org.objectweb.asm.Opcodes;

/**
 * Loads an application's classes anew, as another JVM would: with their own static fields, their own identity hash
 * codes, and a wall clock that is offset. The JDK, Schism's API, logging and RocksDB's native binding are shared.
 * Thread-safe.
 */
final class ReplicaLoader extends ClassLoader {
    private static final Pattern SHARED = Pattern.compile("(io\\.schism\\.(api|base|checkers)|org\\.slf4j|ch\\.qos"
            + "|org\\.apache\\.(logging|log4j)|org\\.rocksdb|org\\.jacoco)\\.");
    private static final String CLOCK = "java/time/Clock";

    static {
        registerAsParallelCapable();
    }

    private final ClassLoader source;
    private final long offsetMillis;

    ReplicaLoader(ClassLoader source, Duration clockOffset) {
        super("replica", JdkLoader.INSTANCE);
        this.source = source;
        this.offsetMillis = clockOffset.toMillis();
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (SHARED.matcher(name).lookingAt()) {
            return source.loadClass(name);
        }
        try (InputStream file = source.getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = offsetClock(file.readAllBytes());
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException | IllegalArgumentException e) {
            throw new LinkageError("cannot rewrite " + name + ": " + e.getMessage(), e);
        }
    }

    @Override
    protected @Nullable URL findResource(String name) {
        return source.getResource(name);
    }

    @Override
    protected Enumeration<URL> findResources(String name) throws IOException {
        return source.getResources(name);
    }

    private byte[] offsetClock(byte[] original) {
        String constants = new String(original, StandardCharsets.ISO_8859_1);
        if (offsetMillis == 0
                || Stream.of("currentTimeMillis", "java/time/", "java/util/Date")
                        .noneMatch(constants::contains)) {
            return original;
        }
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        new ClassReader(original)
                .accept(
                        new ClassVisitor(Opcodes.ASM9, writer) {
                            @Override
                            public MethodVisitor visitMethod(
                                    int access, String name, String type, String signature, String[] thrown) {
                                return new ClockCalls(super.visitMethod(access, name, type, signature, thrown));
                            }
                        },
                        0);
        return writer.toByteArray();
    }

    /** Adds the offset to direct reads of the wall clock. */
    private final class ClockCalls extends MethodVisitor {
        ClockCalls(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String type, boolean ofInterface) {
            if (owner.equals("java/lang/System") && name.equals("currentTimeMillis")) {
                pushMillis();
            } else if (owner.equals("java/util/Date") && name.equals("<init>") && type.equals("()V")) {
                pushMillis();
                super.visitMethodInsn(opcode, owner, name, "(J)V", false);
            } else if (owner.equals(CLOCK) && name.startsWith("system")) {
                pushClock(name, type);
            } else if (owner.startsWith("java/time/") && name.equals("now") && !type.contains(CLOCK)) {
                String parameters = type.substring(0, type.indexOf(')') + 1);
                pushClock(parameters.equals("()") ? "systemDefaultZone" : "system", parameters + "L" + CLOCK + ";");
                callStatic(owner, name, "(L" + CLOCK + ";)L" + owner + ";");
            } else {
                super.visitMethodInsn(opcode, owner, name, type, ofInterface);
            }
        }

        private void pushMillis() {
            callStatic("java/lang/System", "currentTimeMillis", "()J");
            super.visitLdcInsn(offsetMillis);
            super.visitInsn(Opcodes.LADD);
        }

        private void pushClock(String factory, String type) {
            callStatic(CLOCK, factory, type);
            super.visitLdcInsn(offsetMillis);
            callStatic("java/time/Duration", "ofMillis", "(J)Ljava/time/Duration;");
            callStatic(CLOCK, "offset", "(Ljava/time/Clock;Ljava/time/Duration;)Ljava/time/Clock;");
        }

        private void callStatic(String owner, String name, String type) {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, owner, name, type, false);
        }
    }
}
