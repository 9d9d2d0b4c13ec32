package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.api.ApiSchema;
import io.schism.lockstep.spi.api.ApiSchema.Field;
import io.schism.lockstep.spi.api.ApiSchema.Method;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Guesses the roles of methods and fields from their names. A wrong guess only makes calls fail. Immutable. */
public record ApiMethods(ApiSchema schema) {
    private static final Pattern READS =
            Pattern.compile("/(Range|Hash.*|Leader|.*(Get|List|Status|Leases|TimeToLive))$");
    private static final Pattern CREATES = Pattern.compile("/[A-Z][a-z]+(Add|Grant)$");
    private static final Pattern NOUN = Pattern.compile(".*/(.[a-z]*).*");

    /** Returns the methods that a program may call. The client logs in by itself. */
    public List<Method> callable() {
        return schema.methods().stream()
                .filter(method -> schema.fields(method.response()).stream()
                        .noneMatch(field -> field.name().equals("token")))
                .toList();
    }

    static String service(Method method) {
        return service(method.name());
    }

    /** Returns the service of a method. */
    public static String service(String method) {
        return method.substring(0, method.indexOf('/'));
    }

    static boolean reads(Method method) {
        return reads(method.name());
    }

    /** Returns whether a method changes nothing. */
    public static boolean reads(String method) {
        return READS.matcher(method).find();
    }

    static boolean removes(Method method) {
        return method.name().matches(".*/(.*(Delete|Remove|Revoke)|Un|Resign).*");
    }

    /** Returns the method whose effect this one undoes, such as {@code UserAdd} for {@code UserDelete}. */
    Optional<Method> counterpart(Method method) {
        return schema.method(method.name().replaceFirst("Delete|Remove", "Add").replace("Revoke", "Grant"))
                .filter(other -> !other.equals(method));
    }

    /** Returns the method that creates a thing, such as {@code LeaseGrant} for {@code lease}. */
    Optional<Method> creator(String topic) {
        return schema.methods().stream()
                .filter(method -> CREATES.matcher(method.name()).find())
                .filter(method -> noun(method).equals(topic))
                .findFirst();
    }

    /** Returns what a field is about, which is {@code user} for both {@code user} and the name in {@code UserAdd}. */
    static String topic(Method method, Field field) {
        if (field.type() == ApiSchema.Type.MESSAGE) {
            return field.message();
        }
        String name = field.name().replace("_", "").toLowerCase(Locale.ROOT);
        return name.equals("id") || (name.equals("name") && field.type() == ApiSchema.Type.TEXT) ? noun(method) : name;
    }

    private static String noun(Method method) {
        return NOUN.matcher(method.name()).replaceFirst("$1").toLowerCase(Locale.ROOT);
    }
}
