package io.schism.distribution;

import static java.util.stream.Collectors.joining;

import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes the public and protected declarations of a type. The text is the same on every JDK: synthetic
 * members and implicit modifiers are left out.
 */
final class Signatures {
    private static final Pattern FAMILIAR_PACKAGE = Pattern.compile("\\b(java|io\\.schism)\\.([a-z]\\w*\\.)+");
    private static final Pattern MEMBER_NAME = Pattern.compile("(\\w+)(?:[(:]|$)");
    private static final int MODIFIERS = Modifier.PROTECTED | Modifier.ABSTRACT | Modifier.STATIC | Modifier.FINAL;

    private Signatures() {}

    /** Returns the kind and each supertype in parentheses, and each member, including the inherited ones. */
    static List<String> of(Class<?> type) {
        Stream<String> constructors = visible(type.getDeclaredConstructors())
                .map(constructor -> modifiers(constructor.getModifiers()) + "new" + parameters(constructor));
        Map<String, String> members = new HashMap<>();
        ancestry(type).forEach(owner -> addMembers(owner, members));
        return Stream.of(
                        Stream.of("(" + kind(type) + variables(type.getTypeParameters(), ">") + ")"),
                        ancestry(type).flatMap(Signatures::supertypes),
                        constructors,
                        members.values().stream())
                .flatMap(lines -> lines)
                .map(Signatures::abbreviate)
                .distinct()
                .toList();
    }

    /** Returns the name in the line of a member; {@code new} for a constructor. */
    static Optional<String> memberName(String line) {
        return line.startsWith("(")
                ? Optional.empty()
                : UserDocs.matches(MEMBER_NAME, line).findFirst();
    }

    private static String kind(Class<?> type) {
        if (type.isEnum()) {
            return "enum";
        }
        if (type.isRecord()) {
            return "record";
        }
        if (type.isAnnotation()) {
            return "@interface";
        }
        return (type.isSealed() ? "sealed " : "")
                + (type.isInterface() ? "interface" : modifiers(type.getModifiers()) + "class");
    }

    /** Returns a type and its supertypes within Schism, classes before interfaces and the nearest first. */
    private static Stream<Class<?>> ancestry(Class<?> type) {
        return Stream.concat(
                Stream.of(type),
                Stream.<Class<?>>concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .filter(parent -> parent.getName().startsWith("io.schism."))
                        .flatMap(Signatures::ancestry));
    }

    private static Stream<String> supertypes(Class<?> type) {
        Stream<Type> superclass = Stream.ofNullable(type.getGenericSuperclass())
                .filter(parent -> !parent.equals(Object.class) && !type.isEnum() && !type.isRecord());
        return Stream.concat(superclass, Stream.of(type.getGenericInterfaces()))
                .filter(parent -> !(parent instanceof Class<?> plain) || Modifier.isPublic(plain.getModifiers()))
                .map(parent -> "(is " + parent.getTypeName() + ")");
    }

    /** Adds the members that none of those already added overrides. */
    private static void addMembers(Class<?> type, Map<String, String> members) {
        visible(type.getDeclaredFields()).forEach(field -> members.putIfAbsent(field.getName(), field(field)));
        visible(type.getDeclaredMethods())
                .filter(method -> !isUniversal(method))
                .forEach(method ->
                        members.putIfAbsent(method.getName() + List.of(method.getParameterTypes()), method(method)));
    }

    /** Returns whether every object, or every enum, has this method. */
    private static boolean isUniversal(Method method) {
        return switch (method.getName() + abbreviate(list("(", names(method.getParameterTypes()), ")"))) {
            case "equals(Object)", "hashCode", "toString" -> true;
            case "values", "valueOf(String)" -> method.getDeclaringClass().isEnum();
            default -> false;
        };
    }

    private static String field(Field field) {
        return field.isEnumConstant()
                ? field.getName()
                : modifiers(field.getModifiers()) + field.getName() + ": " + name(field.getAnnotatedType());
    }

    private static String method(Method method) {
        Object defaultValue = method.getDefaultValue();
        return modifiers(method.getModifiers())
                + variables(method.getTypeParameters(), "> ")
                + method.getName()
                + parameters(method)
                + ": "
                + name(method.getAnnotatedReturnType())
                + (defaultValue == null ? "" : " default " + literal(defaultValue));
    }

    private static String literal(Object value) {
        String list = Arrays.deepToString(new Object[] {value});
        return value instanceof String ? "\"" + value + "\"" : list.substring(1, list.length() - 1);
    }

    private static String parameters(Executable executable) {
        // Compilers differ in the annotations that they copy to the constructor of a record.
        List<String> types = executable instanceof Method
                ? Stream.of(executable.getAnnotatedParameterTypes())
                        .map(Signatures::name)
                        .toList()
                : names(executable.getGenericParameterTypes()).toList();
        String parameters = "(" + String.join(", ", types) + ")";
        return (executable.isVarArgs() ? parameters.replace("[])", "...)") : parameters)
                + list(" throws ", names(executable.getGenericExceptionTypes()).sorted(), "");
    }

    private static String variables(TypeVariable<?>[] variables, String suffix) {
        return list("<", Stream.of(variables).map(Signatures::variable), suffix);
    }

    private static String variable(TypeVariable<?> variable) {
        String bounds = names(variable.getBounds()).collect(joining(" & "));
        return variable.getName() + (bounds.equals(Object.class.getName()) ? "" : " extends " + bounds);
    }

    private static <M extends Member> Stream<M> visible(M[] members) {
        return Stream.of(members)
                .filter(member -> !member.isSynthetic())
                .filter(member -> (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0);
    }

    private static String modifiers(int modifiers) {
        return (modifiers & MODIFIERS) == 0 ? "" : Modifier.toString(modifiers & MODIFIERS) + " ";
    }

    private static String name(AnnotatedType type) {
        return (type.isAnnotationPresent(Nullable.class) ? "@Nullable " : "")
                + type.getType().getTypeName();
    }

    private static Stream<String> names(Type[] types) {
        return Stream.of(types).map(Type::getTypeName);
    }

    /** Joins the items, or returns an empty string if there are none. */
    private static String list(String prefix, Stream<String> items, String suffix) {
        String joined = items.collect(joining(", "));
        return joined.isEmpty() ? "" : prefix + joined + suffix;
    }

    private static String abbreviate(String text) {
        return FAMILIAR_PACKAGE.matcher(text).replaceAll("").replace('$', '.');
    }
}
