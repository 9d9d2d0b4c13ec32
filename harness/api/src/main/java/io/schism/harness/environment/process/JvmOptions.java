package io.schism.harness.environment.process;

/**
 * Options for every JVM that runs on Schism's class path. Netty, Protobuf and JNR load native code and use
 * {@code sun.misc.Unsafe}, and JDK 24 and later warn about both. JDK 17 accepts these options too. The launcher
 * {@code ./schism} passes the same ones.
 */
public final class JvmOptions {
    /** Allows libraries on the class path to load native code (JEP 472). */
    public static final String ALLOW_NATIVE_ACCESS = "--enable-native-access=ALL-UNNAMED";

    /**
     * Allows {@code sun.misc.Unsafe} (JEP 498). Sets the system property directly, because JDKs before 23 reject the
     * equivalent option {@code --sun-misc-unsafe-memory-access}.
     */
    public static final String ALLOW_UNSAFE = "-Dsun.misc.unsafe.memory.access=allow";

    private JvmOptions() {}
}
