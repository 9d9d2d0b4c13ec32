package io.schism.lockstep.spi.process;

import io.schism.api.spi.library.JdkLoader;
import io.schism.lockstep.EmbeddedNode;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.org.objectweb.asm.ClassReader;
import shaded.schism.org.objectweb.asm.ClassVisitor;
import shaded.schism.org.objectweb.asm.ClassWriter;
import shaded.schism.org.objectweb.asm.FieldVisitor;
import shaded.schism.org.objectweb.asm.Handle;
import shaded.schism.org.objectweb.asm.Label;
import shaded.schism.org.objectweb.asm.MethodVisitor;
import shaded.schism.org.objectweb.asm.Opcodes;
import shaded.schism.org.objectweb.asm.Type;

/**
 * Rewrites a class so that it runs in a {@link VirtualProcess}. It redirects the calls that a method {@link Replaces}
 * or that the node {@linkplain EmbeddedNode.Intercepts intercepts}, the monitors, the thread pools and the standard
 * output, stops at {@link RefusedMethods}, counts the iterations of loops, guards catch blocks, and marks the sites of
 * {@link Preemption}. No branch changes, so the stack map frames stay valid. Thread-safe.
 */
final class CallRewriter {
    private static final String THREAD = "java/lang/Thread";
    private static final String THREAD_CALLS = Type.getInternalName(ThreadCalls.class);
    private static final String SYSTEM_CALLS = Type.getInternalName(SystemCalls.class);
    private static final String CLOCK_CALLS = Type.getInternalName(ClockCalls.class);
    private static final String UNCONTROLLED_CALLS = Type.getInternalName(UncontrolledCalls.class);
    private static final String CLOCK = "Ljava/time/Clock;";
    private static final String EXECUTOR = "Ljava/util/concurrent/Executor;";

    /** The classes that are instantiated and extended in place of the JDK's. */
    private static final Map<String, String> SUBSTITUTES = Map.of(
            "java/util/concurrent/ThreadPoolExecutor",
            Type.getInternalName(VirtualExecutor.class),
            "java/util/concurrent/ScheduledThreadPoolExecutor",
            Type.getInternalName(VirtualExecutor.class),
            "java/util/concurrent/ForkJoinPool",
            Type.getInternalName(VirtualForkJoinPool.class),
            "java/io/FileOutputStream",
            Type.getInternalName(VirtualFileOutputStream.class),
            "java/io/FileWriter",
            Type.getInternalName(VirtualFileWriter.class),
            "java/io/RandomAccessFile",
            Type.getInternalName(VirtualRandomAccessFile.class));

    private static final Set<String> STAGES =
            Set.of("java/util/concurrent/CompletableFuture", "java/util/concurrent/CompletionStage");

    private static final String CALENDAR = "java/util/GregorianCalendar";

    /** The classes with a method {@code created} that receives each new instance of a type. */
    private static final Map<String, String> OBSERVERS =
            Map.of("java/util/Timer", Type.getInternalName(ExecutorCalls.class), CALENDAR, CLOCK_CALLS);

    /** The methods that supply a long to the constructors that would otherwise derive it from the real time. */
    private static final Map<String, Handle> DEFAULT_ARGUMENTS = Map.of(
            "java/util/Random",
            new Handle(Opcodes.H_INVOKESTATIC, SYSTEM_CALLS, "seed", "()J", false),
            "java/util/Date",
            new Handle(Opcodes.H_INVOKESTATIC, CLOCK_CALLS, "currentTimeMillis", "()J", false));

    private final String nodeClass;
    private final InstrumentedClasses instrumented;
    private final Function<String, Optional<byte[]>> classFiles;

    /** The replacements, by the name and the parameters of the method that they replace. */
    private final Map<String, List<Replacement>> replacements = new HashMap<>();

    private final Map<String, Set<String>> supertypes = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> volatileFields = new ConcurrentHashMap<>();

    /** A static method that is called instead of a method of {@code owner} or of a subtype. */
    private record Replacement(String owner, boolean isStatic, boolean takesNode, Handle method) {}

    /** Creates a rewriter. {@code classFiles} finds a class by its internal name. */
    CallRewriter(Class<?> node, InstrumentedClasses instrumented, Function<String, Optional<byte[]>> classFiles) {
        this.instrumented = instrumented;
        nodeClass = Type.getInternalName(node);
        this.classFiles = classFiles;
        for (Class<?> type : List.of(
                ThreadCalls.class,
                BlockingCalls.class,
                ExecutorCalls.class,
                ForkJoinCalls.class,
                SynchronizerCalls.class,
                ClockCalls.class,
                SystemCalls.class,
                FileCalls.class,
                LockCalls.class,
                node)) {
            for (Method method : type.getMethods()) {
                Replaces replaces = method.getAnnotation(Replaces.class);
                EmbeddedNode.Intercepts intercepts = method.getAnnotation(EmbeddedNode.Intercepts.class);
                if (replaces != null) {
                    register(method, replaces.value(), false);
                } else if (intercepts != null) {
                    register(method, intercepts.value(), true);
                }
            }
        }
    }

    private void register(Method method, Class<?> staticOwner, boolean takesNode) {
        boolean isStatic = staticOwner != void.class;
        Type[] all = Type.getArgumentTypes(method);
        Type[] parameters = Arrays.copyOfRange(all, isStatic ? 0 : 1, all.length - (takesNode ? 1 : 0));
        Handle handle = new Handle(
                Opcodes.H_INVOKESTATIC,
                Type.getInternalName(method.getDeclaringClass()),
                method.getName(),
                Type.getMethodDescriptor(method),
                false);
        replacements
                .computeIfAbsent(
                        signature(method.getName(), Type.getMethodDescriptor(Type.VOID_TYPE, parameters)),
                        _ -> new ArrayList<>())
                .add(new Replacement(
                        isStatic ? Type.getInternalName(staticOwner) : all[0].getInternalName(),
                        isStatic,
                        takesNode,
                        handle));
    }

    private static String signature(String name, String descriptor) {
        return name + descriptor.substring(0, descriptor.indexOf(')'));
    }

    byte[] rewrite(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        ClassWriter writer = new ClassWriter(reader, 0);
        reader.accept(new ClassRewrite(writer), 0);
        return writer.toByteArray();
    }

    /** Returns a type and all that it extends or implements. */
    private Set<String> supertypes(String type) {
        Set<String> known = supertypes.get(type);
        if (known != null) {
            return known;
        }
        Set<String> all = new HashSet<>(List.of(type));
        directSupertypes(type).forEach(parent -> all.addAll(supertypes(parent)));
        supertypes.put(type, all);
        return all;
    }

    /** Inspects the JDK's types by reflection, because the running JDK may be newer than ASM. */
    private Stream<String> directSupertypes(String type) {
        try {
            Class<?> platform = Class.forName(type.replace('/', '.'), false, JdkLoader.INSTANCE);
            return Stream.concat(Stream.ofNullable(platform.getSuperclass()), Stream.of(platform.getInterfaces()))
                    .map(Type::getInternalName);
        } catch (ClassNotFoundException notInPlatform) {
            return classFiles.apply(type).map(ClassReader::new).stream()
                    .flatMap(reader ->
                            Stream.concat(Stream.ofNullable(reader.getSuperName()), Stream.of(reader.getInterfaces())));
        }
    }

    /** Returns a new marker for the class with an internal name, or null if its threads are never parked. */
    @Nullable SiteMarker siteMarker(String type) {
        return instrumented.isPreempted(type)
                ? new SiteMarker(type, instrumented::isPreempted, this::isVolatile)
                : null;
    }

    /** Returns whether a method with these flags is rewritten to enter its monitor itself. */
    static boolean locks(int access) {
        return (access & Opcodes.ACC_SYNCHRONIZED) != 0 && (access & Opcodes.ACC_NATIVE) == 0;
    }

    private boolean isVolatile(String owner, String field) {
        return supertypes(owner).stream()
                .filter(instrumented::isPreempted)
                .anyMatch(type -> volatileFields
                        .computeIfAbsent(type, this::readVolatileFields)
                        .contains(field));
    }

    private Set<String> readVolatileFields(String type) {
        Set<String> names = new HashSet<>();
        ClassVisitor collector = new ClassVisitor(Opcodes.ASM9) {
            @Override
            public @Nullable FieldVisitor visitField(
                    int access, String name, String descriptor, String signature, Object value) {
                if ((access & Opcodes.ACC_VOLATILE) != 0) {
                    names.add(name);
                }
                return null;
            }
        };
        classFiles.apply(type).ifPresent(bytes -> new ClassReader(bytes).accept(collector, ClassReader.SKIP_CODE));
        return names;
    }

    private Optional<Replacement> find(boolean isStatic, String owner, String name, String descriptor) {
        return replacements.getOrDefault(signature(name, descriptor), List.of()).stream()
                .filter(candidate ->
                        candidate.isStatic() == isStatic && supertypes(owner).contains(candidate.owner()))
                .findFirst();
    }

    /** Returns the class that is instantiated and extended in place of one, which may be the same. */
    static String substitute(String type) {
        return SUBSTITUTES.getOrDefault(type, type);
    }

    /** Returns whether a call of a method or constructor is redirected or refused. */
    boolean handles(boolean isStatic, String owner, String name, String descriptor) {
        return find(isStatic, owner, name, descriptor).isPresent() || addsCode(owner, name, descriptor);
    }

    /** Returns whether a call needs more than another target. */
    private boolean addsCode(String owner, String name, String descriptor) {
        return refusal(owner, name, descriptor).isPresent()
                || usesCommonPool(owner, name, descriptor)
                || takesParallelismThreshold(owner, name, descriptor)
                || usesSystemClock(owner, name, descriptor)
                || (name.equals("<init>") && (lacksArgument(owner, descriptor) || isObserved(owner, descriptor)));
    }

    private Optional<String> refusal(String owner, String name, String descriptor) {
        // Constructors are not inherited.
        return RefusedMethods.find(
                name,
                descriptor,
                type -> name.equals("<init>")
                        ? owner.equals(type)
                        : supertypes(owner).contains(type));
    }

    private static boolean usesCommonPool(String owner, String name, String descriptor) {
        return STAGES.contains(owner) && name.endsWith("Async") && !descriptor.contains(EXECUTOR + ")");
    }

    /** A bulk operation of a concurrent map uses the common pool if the map is larger than its first argument. */
    private boolean takesParallelismThreshold(String owner, String name, String descriptor) {
        return descriptor.startsWith("(JLjava/util/function/")
                && Stream.of("forEach", "search", "reduce").anyMatch(name::startsWith)
                && supertypes(owner).contains("java/util/concurrent/ConcurrentHashMap");
    }

    /** Each such method, like {@code LocalDate.now()}, has an overload that takes a clock. */
    private static boolean usesSystemClock(String owner, String name, String descriptor) {
        return owner.startsWith("java/time/")
                && (name.equals("now") || name.equals("dateNow"))
                && !descriptor.contains(CLOCK);
    }

    private static boolean lacksArgument(String owner, String constructor) {
        return constructor.equals("()V") && DEFAULT_ARGUMENTS.containsKey(owner);
    }

    /** A calendar that is created from a year, a month and a day does not read the time. */
    private static boolean isObserved(String owner, String constructor) {
        return OBSERVERS.containsKey(owner) && !(owner.equals(CALENDAR) && constructor.startsWith("(I"));
    }

    private final class ClassRewrite extends ClassVisitor {
        private String className = "";
        private @Nullable SiteMarker sites;
        private boolean counted;
        private int version;
        private ReferenceBridges bridges = new ReferenceBridges("", false);

        ClassRewrite(ClassVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visit(
                int version, int access, String name, String signature, @Nullable String parent, String[] interfaces) {
            className = name;
            bridges = new ReferenceBridges(name, (access & Opcodes.ACC_INTERFACE) != 0);
            sites = siteMarker(name);
            counted = instrumented.isCounted(name);
            this.version = version & 0xFFFF;
            super.visit(version, access, name, signature, parent == null ? null : substitute(parent), interfaces);
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, String signature, String[] exceptions) {
            boolean locks = locks(access);
            MethodVisitor next = new Calls(
                    super.visitMethod(
                            locks ? access & ~Opcodes.ACC_SYNCHRONIZED : access,
                            name,
                            descriptor,
                            signature,
                            exceptions),
                    className,
                    name,
                    (access & Opcodes.ACC_BRIDGE) != 0,
                    bridges);
            next = name.equals("<clinit>") ? new ProbeRuntime.InitializerBounds(next) : next;
            next = new CatchBlocks(next, version);
            if (sites != null) {
                next = sites.mark(name, next);
            } else if (counted) {
                next = new CallCounter(next);
            }
            return locks ? new SynchronizedBody(next, className, (access & Opcodes.ACC_STATIC) != 0, version) : next;
        }

        @Override
        public void visitEnd() {
            bridges.write(
                    cv,
                    (name, code) -> new Calls(code, className, name, false, bridges),
                    target -> takesParallelismThreshold(target.getOwner(), target.getName(), target.getDesc()));
            super.visitEnd();
        }
    }

    /**
     * Calls {@link ThreadCalls#caught} at the start of each catch block. Finally blocks are left to release their
     * locks.
     */
    private static final class CatchBlocks extends MethodVisitor {
        private final Set<Label> handlers = new HashSet<>();
        private final boolean hasFrames;
        private boolean atHandler;

        CatchBlocks(MethodVisitor next, int version) {
            super(Opcodes.ASM9, next);
            hasFrames = version >= Opcodes.V1_6;
        }

        @Override
        public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String type) {
            if (type != null) {
                handlers.add(handler);
            }
            super.visitTryCatchBlock(start, end, handler, type);
        }

        @Override
        public void visitLabel(Label label) {
            super.visitLabel(label);
            atHandler = handlers.contains(label);
            if (!hasFrames) {
                guard();
            }
        }

        /** A handler's frame must precede its first instruction. */
        @Override
        public void visitFrame(int type, int localCount, Object[] locals, int stackCount, Object[] stack) {
            super.visitFrame(type, localCount, locals, stackCount, stack);
            guard();
        }

        private void guard() {
            if (atHandler) {
                atHandler = false;
                super.visitInsn(Opcodes.DUP);
                super.visitMethodInsn(Opcodes.INVOKESTATIC, THREAD_CALLS, "caught", "(Ljava/lang/Throwable;)V", false);
            }
        }
    }

    /** Turns a synchronized method into one that enters and exits its monitor itself. */
    private static final class SynchronizedBody extends MethodVisitor {
        private final String className;
        private final boolean isStatic;
        private final int version;
        private final Label start = new Label();
        private final Label entry = new Label();
        private boolean entryHasLine;

        SynchronizedBody(MethodVisitor next, String className, boolean isStatic, int version) {
            super(Opcodes.ASM9, next);
            this.className = className;
            this.isStatic = isStatic;
            this.version = version;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            super.visitLabel(entry);
            if (isStatic) {
                super.visitLdcInsn(version >= Opcodes.V1_5 ? Type.getObjectType(className) : className);
            } else {
                super.visitVarInsn(Opcodes.ALOAD, 0);
            }
            super.visitInsn(Opcodes.MONITORENTER);
            super.visitLabel(start);
        }

        @Override
        public void visitLineNumber(int line, Label label) {
            if (!entryHasLine) {
                entryHasLine = true;
                super.visitLineNumber(line, entry);
            }
            super.visitLineNumber(line, label);
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN) {
                exit();
            }
            super.visitInsn(opcode);
        }

        private void exit() {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, THREAD_CALLS, "exitMonitor", "()V", false);
        }

        /** Adds the handler last, so that the method's own handlers take precedence. */
        @Override
        public void visitMaxs(int maxStack, int maxLocals) {
            Label handler = new Label();
            super.visitTryCatchBlock(start, handler, handler, null);
            super.visitLabel(handler);
            if (version >= Opcodes.V1_6) {
                super.visitFrame(Opcodes.F_FULL, 0, new Object[0], 1, new Object[] {"java/lang/Throwable"});
            }
            exit();
            super.visitInsn(Opcodes.ATHROW);
            super.visitMaxs(maxStack, maxLocals);
        }
    }

    private final class Calls extends MethodVisitor {
        private final String className;
        private final String methodName;

        /** Whether the compiler has generated the method, to call an override that has more specific types. */
        private final boolean forwards;

        private final ReferenceBridges bridges;

        /** The observed objects that are allocated but not initialized. Any other initialization is that of a subclass. */
        private int newObserved;

        private final Set<Label> passed = new HashSet<>();

        Calls(MethodVisitor next, String className, String methodName, boolean forwards, ReferenceBridges bridges) {
            super(Opcodes.ASM9, next);
            this.className = className;
            this.methodName = methodName;
            this.forwards = forwards;
            this.bridges = bridges;
        }

        private void call(String owner, String name, String descriptor) {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, owner, name, descriptor, false);
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.MONITORENTER) {
                call(THREAD_CALLS, "enterMonitor", "(Ljava/lang/Object;)V");
            } else if (opcode == Opcodes.MONITOREXIT) {
                super.visitInsn(Opcodes.POP);
                call(THREAD_CALLS, "exitMonitor", "()V");
            } else {
                super.visitInsn(opcode);
            }
        }

        @Override
        public void visitLabel(Label label) {
            passed.add(label);
            super.visitLabel(label);
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            if (passed.contains(target)) {
                call(THREAD_CALLS, "iterate", "()V");
            }
            super.visitJumpInsn(opcode, target);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (owner.equals("java/lang/System") && descriptor.equals("Ljava/io/PrintStream;")) {
                call(SYSTEM_CALLS, "output", "()" + descriptor);
            } else {
                super.visitFieldInsn(opcode, owner, name, descriptor);
            }
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            newObserved += opcode == Opcodes.NEW && OBSERVERS.containsKey(type) ? 1 : 0;
            super.visitTypeInsn(opcode, opcode == Opcodes.NEW ? substitute(type) : type);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            refusal(owner, name, descriptor).ifPresent(method -> {
                mv.visitLdcInsn(method);
                call(UNCONTROLLED_CALLS, "refuse", "(Ljava/lang/String;)V");
            });
            if (name.equals("<init>")) {
                initialize(owner, descriptor);
                return;
            }
            if (opcode == Opcodes.INVOKESTATIC && owner.startsWith("org/rocksdb/") && name.startsWith("open")) {
                call(UNCONTROLLED_CALLS, "beforeNativeDatabase", "()V");
            }
            // An interceptor may call the method that it replaces, and so may an override unless it is a thread's.
            // A replacement calls the forwarding method, which therefore must not call the replacement.
            Optional<Replacement> replacement = find(opcode == Opcodes.INVOKESTATIC, owner, name, descriptor)
                    .filter(found -> !(found.takesNode() && className.equals(nodeClass)))
                    .filter(_ -> !(forwards && name.equals(methodName) && opcode != Opcodes.INVOKESPECIAL))
                    .filter(found ->
                            opcode != Opcodes.INVOKESPECIAL || found.owner().equals(THREAD));
            if (replacement.isPresent()) {
                replace(replacement.get(), Type.getReturnType(descriptor));
            } else if (usesCommonPool(owner, name, descriptor)) {
                call(Type.getInternalName(ExecutorCalls.class), "commonPool", "()" + EXECUTOR);
                super.visitMethodInsn(opcode, owner, name, descriptor.replace(")", EXECUTOR + ")"), isInterface);
            } else if (opcode == Opcodes.INVOKEVIRTUAL && takesParallelismThreshold(owner, name, descriptor)) {
                Handle target = new Handle(Opcodes.H_INVOKEVIRTUAL, owner, name, descriptor, false);
                Handle bridge = bridges.add(methodName, target, new Type[0]);
                super.visitMethodInsn(
                        Opcodes.INVOKESTATIC, className, bridge.getName(), bridge.getDesc(), bridge.isInterface());
            } else if (usesSystemClock(owner, name, descriptor)) {
                int result = descriptor.indexOf(')');
                call(
                        CLOCK_CALLS,
                        result == 1 ? "systemDefaultZone" : "system",
                        descriptor.substring(0, result + 1) + CLOCK);
                super.visitMethodInsn(opcode, owner, name, "(" + CLOCK + descriptor.substring(result), isInterface);
            } else {
                super.visitMethodInsn(
                        opcode,
                        opcode == Opcodes.INVOKESPECIAL ? substitute(owner) : owner,
                        name,
                        descriptor,
                        isInterface);
            }
        }

        private void initialize(String owner, String descriptor) {
            Handle argument = descriptor.equals("()V") ? DEFAULT_ARGUMENTS.get(owner) : null;
            if (argument != null) {
                call(argument.getOwner(), argument.getName(), argument.getDesc());
            }
            String called = argument != null ? "(J)V" : PrinterCalls.openFirst(mv, owner, descriptor);
            super.visitMethodInsn(Opcodes.INVOKESPECIAL, substitute(owner), "<init>", called, false);
            String observer = OBSERVERS.get(owner);
            if (newObserved > 0 && observer != null) {
                newObserved--;
                if (isObserved(owner, descriptor)) {
                    super.visitInsn(Opcodes.DUP);
                    call(observer, "created", "(L" + owner + ";)V");
                }
            }
        }

        private void replace(Replacement replacement, Type expected) {
            if (replacement.takesNode()) {
                call(SYSTEM_CALLS, "node", "()Ljava/lang/Object;");
                super.visitTypeInsn(Opcodes.CHECKCAST, nodeClass);
            }
            Handle method = replacement.method();
            call(method.getOwner(), method.getName(), method.getDesc());
            if (!expected.equals(Type.getReturnType(method.getDesc()))) {
                super.visitTypeInsn(Opcodes.CHECKCAST, expected.getInternalName());
            }
        }

        /** Redirects a method reference, such as {@code thread::start}. */
        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            Object[] rewritten = arguments.clone();
            Type[] captured = Type.getArgumentTypes(descriptor);
            if (bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory")
                    && arguments[1] instanceof Handle target
                    && target.getTag() != Opcodes.H_INVOKESPECIAL) {
                if (addsCode(target.getOwner(), target.getName(), target.getDesc())) {
                    rewritten[1] = bridges.add(methodName, target, captured);
                } else if (target.getTag() == Opcodes.H_NEWINVOKESPECIAL) {
                    rewritten[1] = new Handle(
                            target.getTag(), substitute(target.getOwner()), "<init>", target.getDesc(), false);
                }
                find(target.getTag() == Opcodes.H_INVOKESTATIC, target.getOwner(), target.getName(), target.getDesc())
                        .filter(found -> !found.takesNode())
                        .ifPresent(found -> {
                            rewritten[1] = found.method();
                            if (captured.length > 0 && !found.isStatic()) {
                                // The type of a captured argument must be exactly that of its parameter.
                                captured[0] = Type.getObjectType(found.owner());
                            }
                        });
            }
            super.visitInvokeDynamicInsn(
                    name, Type.getMethodDescriptor(Type.getReturnType(descriptor), captured), bootstrap, rewritten);
        }

        @Override
        public void visitMaxs(int maxStack, int maxLocals) {
            super.visitMaxs(maxStack + 2, maxLocals);
        }
    }
}
