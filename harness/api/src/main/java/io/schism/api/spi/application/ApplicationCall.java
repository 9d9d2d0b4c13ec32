package io.schism.api.spi.application;
import java.util.Optional;
import io.schism.statemachine.Route;
import io.schism.checkers.history.Operation;
import io.schism.api.application.ApplicationRequest;
import java.util.List;
import io.schism.api.application.Payload;

/**
 * A command or query as an operation of the history. Immutable.
 *
 * @param route {@link Route#WRITE} for a command; for a query, whether it must be linearizable or may be stale
 */
public record ApplicationCall(Route route, ApplicationRequest request) {
    /** The functions, in the order of the routes. */
    private static final List<String> FUNCTIONS = List.of("command", "query", "local-query");

    /** Returns the call of an invocation, or empty if it has another function. */
    public static Optional<ApplicationCall> of(Operation invocation) {
        int route = FUNCTIONS.indexOf(invocation.f());
        if (route < 0 || !(invocation.value() instanceof List<?> json)) {
            return Optional.empty();
        }
        var request = new ApplicationRequest((String) json.get(0), (String) json.get(1), Payload.parse((String) json.get(2)));
        return Optional.of(new ApplicationCall(Route.values()[route], request));
    }

    /** Returns the function of the operation. */
    public String f() {
        return FUNCTIONS.get(route.ordinal());
    }

    /** Returns the value of the invocation. */
    public Object json() {
        return List.of(request.name(), request.choices(), request.payload().toString());
    }
}
