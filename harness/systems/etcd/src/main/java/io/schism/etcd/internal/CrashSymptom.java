package io.schism.etcd.internal;

import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.Evidence;
import io.schism.results.Incident;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A crash with a particular error in a particular function. Functions are given by their {@link String#hashCode}, because
 * the cause of a crash is withheld.
 *
 * @param signature the hash of the crash's {@linkplain Incident.Failed#signature signature}
 * @param caller the hash of a Go function that must be on the stack, if the one that crashed has many callers
 */
record CrashSymptom(int signature, OptionalInt caller) implements Symptom {
    /** The signature that the panics of etcd 3.5.37 and 3.7.5 share. They differ in their callers. */
    private static final int ETCD_PANIC = 0x3b9434e;

    /** The nil pointer dereference of kine 0.17.8. */
    static final CrashSymptom KINE_NIL_POINTER = new CrashSymptom(0xdeeb4598, OptionalInt.empty());

    /** The nil pointer dereference of etcd 3.7.5. */
    static final CrashSymptom ETCD_NIL_POINTER = new CrashSymptom(ETCD_PANIC, OptionalInt.of(0x2b523f6d));

    /** The nil pointer dereference of etcd 3.5.37. */
    static final CrashSymptom ETCD_35_NIL_POINTER = new CrashSymptom(ETCD_PANIC, OptionalInt.of(0x79594a0f));

    private static final Pattern ARGUMENTS = Pattern.compile("\\([^()]*\\)$");

    @Override
    public boolean resembles(Violation violation) {
        Evidence evidence = violation.evidence();
        return evidence.details(Incident.Details.class)
                        .filter(crash -> crash.signature().hashCode() == signature)
                        .isPresent()
                && caller.stream().allMatch(hash -> functions(evidence).anyMatch(name -> name.hashCode() == hash));
    }

    private static Stream<String> functions(Evidence crash) {
        return crash.explanation().lines().map(frame -> ARGUMENTS.matcher(frame).replaceFirst(""));
    }
}
