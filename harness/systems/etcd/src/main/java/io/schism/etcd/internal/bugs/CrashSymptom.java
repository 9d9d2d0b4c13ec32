package io.schism.etcd.internal.bugs;

import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.results.Incident;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A crash with a particular error in a particular function. Functions are given by their {@link String#hashCode}, because
 * the cause of a crash is withheld.
 *
 * @param signature the hash of the crash's {@linkplain Incident.Failed#signature signature}
 * @param callers the hashes of Go functions, one of which must be on the stack; empty to accept any caller
 */
record CrashSymptom(int signature, Set<Integer> callers) implements Symptom {
    /** The nil pointer dereference of kine 0.17.8. */
    static final CrashSymptom KINE_NIL_POINTER = new CrashSymptom(0xdeeb4598, Set.of());

    /** The nil pointer dereference of etcd. Its caller was renamed in 3.6. */
    static final CrashSymptom ETCD_NIL_POINTER = new CrashSymptom(0x3b9434e, Set.of(0x79594a0f, 0x2b523f6d));

    private static final Pattern ARGUMENTS = Pattern.compile("\\([^()]*\\)$");

    @Override
    public boolean resembles(Violation violation) {
        return violation
                .evidence()
                .details(Incident.Details.class)
                .filter(crash -> crash.signature().hashCode() == signature)
                .filter(crash -> callers.isEmpty()
                        || functions(crash).map(String::hashCode).anyMatch(callers::contains))
                .isPresent();
    }

    private static Stream<String> functions(Incident.Details crash) {
        return crash.log().stream().map(frame -> ARGUMENTS.matcher(frame).replaceFirst(""));
    }
}
