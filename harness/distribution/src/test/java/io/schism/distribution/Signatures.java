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
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes the public and protected declarations of a type. The text is the same on every JDK: members are sorted,
 * and synthetic members and implicit modifiers are left out.
 */
final class Signatures {
    private static final Pattern FAMILIAR_PACKAGE = Pattern.compile("\\b(java|io\\.schism)\\.([a-z]\\w*\\.)+");
    private static final int MODIFIERS = Modifier.PROTECTED | Modifier.ABSTRACT | Modifier.STATIC | Modifier.FINAL;

    private Signatures() {}

    /** Returns one line for the type, followed by one indented line for each member. */
    static Stream<String> of(Class<?> type) {
        Stream<String> constructors = visible(type.getDeclaredConstructors())
                .map(constructor -> modifiers(constructor.getModifiers()) + "new" + parameters(constructor));
        return Stream.concat(
                Stream.of(kind(type) + " " + type.getCanonicalName() + abbreviate(header(type))),
                Stream.concat(constructors, members(type))
                        .map(member -> "  " + abbreviate(member))
                        .distinct()
                        .sorted());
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

    private static String header(Class<?> type) {
        Stream<String> components = Stream.ofNullable(type.getRecordComponents())
                .flatMap(Stream::of)
                .map(component -> component.getName());
        Stream<Type> superclass = Stream.ofNullable(type.getGenericSuperclass())
                .filter(parent -> !parent.equals(Object.class) && !type.isEnum() && !type.isRecord());
        return variables(type.getTypeParameters(), ">")
                + list("(", components, ")")
                + list(" extends ", superclass.map(Type::getTypeName), "")
                + list(type.isInterface() ? " extends " : " implements ", names(type.getGenericInterfaces()), "");
    }

    /** Includes the members of supertypes that are not public, because those have no entry of their own. */
    private static Stream<String> members(Class<?> type) {
        Stream<String> fields = visible(type.getDeclaredFields()).map(Signatures::field);
        Stream<String> methods = visible(type.getDeclaredMethods())
                .filter(method -> !isUniversal(method))
                .map(Signatures::method);
        Stream<String> inherited = Stream.<Class<?>>concat(
                        Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .filter(parent -> !Modifier.isPublic(parent.getModifiers()))
                .flatMap(Signatures::members);
        return Stream.concat(Stream.concat(fields, methods), inherited);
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
