package io.schism.lockstep.spi.process;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.AccessFlag;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the public methods of the running JDK's {@code java.base} that block, read the time or start a thread. Such a
 * method declares an {@link InterruptedException}, creates an executor or a clock or uses a static one, is one of the JVM's primitives for
 * these purposes, or calls another such method. A call counts for the method that it names, and for the implementations
 * of a sealed or internal type, which users cannot replace.
 */
final class JdkMethods {
    private static final Set<String> PRIMITIVES = Set.of(
            "java.lang.System.nanoTime",
            "java.lang.System.currentTimeMillis",
            "jdk.internal.misc.VM.getNanoTimeAdjustment",
            "jdk.internal.misc.Unsafe.park",
            "java.lang.Thread.start");

    private static final Set<String> SERVICES = Set.of("java/util/concurrent/Executor", "java/time/InstantSource");

    private static final Set<String> EXPORTED = Object.class.getModule().getDescriptor().exports().stream()
            .filter(export -> !export.isQualified())
            .map(ModuleDescriptor.Exports::source)
            .collect(Collectors.toSet());

    private final Map<String, ClassModel> classes = new LinkedHashMap<>();
    private final Map<Method, MethodModel> methods = new LinkedHashMap<>();
    private final Map<Method, List<Method>> callers = new HashMap<>();
    private final List<Method> origins = new ArrayList<>();

    /** A method or a constructor, whose owner is an internal name. */
    record Method(String owner, String name, String descriptor) {
        @Override
        public String toString() {
            return qualifiedName() + descriptor;
        }

        /** Returns a name such as {@code java.lang.Thread.sleep}. */
        String qualifiedName() {
            return owner.replace('/', '.') + "." + name;
        }
    }

    JdkMethods() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of(URI.create("jrt:/java.base")))) {
            for (Path file : files.filter(path -> path.toString().endsWith(".class"))
                    .sorted()
                    .toList()) {
                ClassModel type = ClassFile.of().parse(file);
                String owner = type.thisClass().asInternalName();
                classes.put(owner, type);
                for (MethodModel model : type.methods()) {
                    methods.put(
                            new Method(
                                    owner,
                                    model.methodName().stringValue(),
                                    model.methodType().stringValue()),
                            model);
                }
            }
        }
        methods.forEach(this::link);
    }

    /**
     * Returns each method with the chain of calls that makes it one.
     *
     * @param ignored accepts a caller and the method that it calls, if that call does not count
     */
    Map<Method, String> find(BiPredicate<Method, Method> ignored) {
        Map<Method, String> chains = new LinkedHashMap<>();
        origins.forEach(origin -> chains.put(origin, origin.qualifiedName()));
        Queue<Method> pending = new ArrayDeque<>(chains.keySet());
        while (!pending.isEmpty()) {
            Method callee = pending.remove();
            for (Method caller : callers.getOrDefault(callee, List.of())) {
                if (!chains.containsKey(caller) && !ignored.test(caller, callee)) {
                    chains.put(caller, caller.qualifiedName() + " > " + chains.get(callee));
                    pending.add(caller);
                }
            }
        }
        chains.keySet().removeIf(method -> !isPublic(method));
        return chains;
    }

    boolean isStatic(Method method) {
        return has(method, AccessFlag.STATIC);
    }

    private boolean has(Method method, AccessFlag flag) {
        MethodModel model = methods.get(method);
        return model != null && model.flags().has(flag);
    }

    private boolean isPublic(Method method) {
        return isPublic(method.owner()) && has(method, AccessFlag.PUBLIC) && !has(method, AccessFlag.BRIDGE);
    }

    private boolean isPublic(String type) {
        ClassModel model = classes.get(type);
        return model != null
                && model.flags().has(AccessFlag.PUBLIC)
                && EXPORTED.contains(model.thisClass().asSymbol().packageName());
    }

    private void link(Method method, MethodModel model) {
        if (PRIMITIVES.contains(method.qualifiedName())
                || model.findAttribute(Attributes.exceptions()).stream()
                        .flatMap(declared -> declared.exceptions().stream())
                        .anyMatch(thrown -> thrown.name().equalsString("java/lang/InterruptedException"))) {
            origins.add(method);
        }
        if (!method.name().startsWith("<")) {
            supertypes(method.owner())
                    .skip(1)
                    .filter(this::isClosed)
                    .map(parent -> new Method(parent, method.name(), method.descriptor()))
                    .filter(methods::containsKey)
                    .forEach(overridden -> addCall(overridden, method));
        }
        model.code().ifPresent(code -> code.forEach(element -> link(method, element)));
    }

    private void link(Method method, CodeElement element) {
        switch (element) {
            case InvokeInstruction call ->
                resolve(
                                call.owner().asInternalName(),
                                call.name().stringValue(),
                                call.type().stringValue())
                        .ifPresent(callee -> addCall(method, callee));
            case InvokeDynamicInstruction lambda -> {
                for (ConstantDesc argument : lambda.bootstrapArgs()) {
                    if (argument instanceof DirectMethodHandleDesc body) {
                        resolve(
                                        internalName(body.owner().descriptorString()),
                                        body.methodName(),
                                        body.lookupDescriptor())
                                .ifPresent(callee -> addCall(method, callee));
                    }
                }
            }
            case FieldInstruction field
            when field.opcode() == Opcode.GETSTATIC
                    && isService(internalName(field.type().stringValue())) -> origins.add(method);
            case NewObjectInstruction created
            when isService(created.className().asInternalName()) -> origins.add(method);
            default -> {}
        }
    }

    private boolean isService(String type) {
        return supertypes(type).anyMatch(SERVICES::contains);
    }

    private static String internalName(String descriptor) {
        return descriptor.startsWith("L") ? descriptor.substring(1, descriptor.length() - 1) : descriptor;
    }

    private void addCall(Method caller, Method callee) {
        callers.computeIfAbsent(callee, _ -> new ArrayList<>()).add(caller);
    }

    private boolean isClosed(String type) {
        ClassModel model = classes.get(type);
        return model != null
                && (!isPublic(type)
                        || model.findAttribute(Attributes.permittedSubclasses()).isPresent());
    }

    private Optional<Method> resolve(String owner, String name, String descriptor) {
        return supertypes(owner)
                .map(type -> new Method(type, name, descriptor))
                .filter(methods::containsKey)
                .findFirst();
    }

    /** Returns a type, then its superclasses, and then its interfaces. */
    private Stream<String> supertypes(String type) {
        ClassModel model = classes.get(type);
        return model == null
                ? Stream.empty()
                : Stream.concat(
                        Stream.of(type),
                        Stream.concat(model.superclass().stream(), model.interfaces().stream())
                                .map(ClassEntry::asInternalName)
                                .flatMap(this::supertypes));
    }
}
