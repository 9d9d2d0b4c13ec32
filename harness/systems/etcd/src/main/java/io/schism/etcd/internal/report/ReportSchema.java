package io.schism.etcd.internal.report;

import static java.util.Map.entry;

import io.schism.checkers.history.Unmodeled;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the fields and types in an {@link EtcdReport} that the import does not know, as a newer etcd may write, and
 * the fields that are absent although the report does not omit their zeros. The known ones are those of
 * {@code tests/robustness/model} in the etcd repository. Not thread-safe.
 */
final class ReportSchema {
    private static final Set<String> STEP = Set.of("Type", "Range", "Put", "Delete");
    private static final Set<String> ENTRY = Set.of("Key", "Value", "ModRevision", "Version");
    private static final Set<String> RANGE = Set.of("Start", "End", "Limit", "KeysOnly", "Revision");

    /** The fields of each object, by the name of the field that holds it. A prefix distinguishes equal names. */
    private static final Map<String, Set<String>> FIELDS = Map.ofEntries(
            entry("", Set.of("ClientId", "Input", "Call", "Output", "Return", "Request", "Responses")),
            entry("Input", Set.of("Type", "Range", "Txn", "LeaseGrant", "LeaseRevoke", "Compact", "Defragment")),
            entry("Input.Range", RANGE),
            entry("Range", RANGE),
            entry("Txn", Set.of("Conditions", "OperationsOnSuccess", "OperationsOnFailure")),
            entry("Conditions", Set.of("Key", "ExpectedRevision", "ExpectedVersion")),
            entry("OperationsOnSuccess", STEP),
            entry("OperationsOnFailure", STEP),
            entry("Put", Set.of("Key", "Value", "LeaseID")),
            entry("Delete", Set.of("Key")),
            entry("Value", Set.of("Value", "Hash")),
            entry("LeaseGrant", Set.of("LeaseID")),
            entry("LeaseRevoke", Set.of("LeaseID")),
            entry("Compact", Set.of("Revision")),
            entry(
                    "Output",
                    Set.of(
                            "Range",
                            "Txn",
                            "LeaseGrant",
                            "LeaseRevoke",
                            "Compact",
                            "Defragment",
                            "Revision",
                            "Error",
                            "ClientError")),
            entry("Output.Range", Set.of("KVs", "Count")),
            entry("Output.Txn", Set.of("Failure", "Results")),
            entry("Output.LeaseGrant", Set.of("LeaseID")),
            entry("Results", Set.of("KVs", "Count", "Deleted")),
            entry("KVs", ENTRY),
            entry("Request", Set.of("Key", "Revision", "WithPrefix", "WithProgressNotify", "WithPrevKV")),
            entry("Responses", Set.of("Events", "IsProgressNotify", "Revision", "Time", "Error")),
            entry("Events", Set.of("Type", "Key", "Value", "Revision", "IsCreate", "PrevValue")),
            entry("PrevValue", ENTRY));

    private static final Set<String> STEP_TYPES = Set.of("range-operation", "put-operation", "delete-operation");
    private static final Map<String, Set<String>> TYPES = Map.of(
            "Input",
            Set.of("range", "txn", "leaseGrant", "leaseRevoke", "compact", "defragment"),
            "OperationsOnSuccess",
            STEP_TYPES,
            "OperationsOnFailure",
            STEP_TYPES,
            "Events",
            Set.of("put-operation", "delete-operation"));

    /** Fields that only etcd's visualization uses. */
    private static final Set<String> DIAGNOSTIC = Set.of("Metadata", "member-id", "MemberID");

    /** Fields that etcd's checker fills in later, and that are therefore zero in a report. */
    private static final Set<String> UNSET = Set.of("Persisted", "PersistedRevision", "PartialResponse");

    /** The fields that the import reads as zero if they are absent, by the name of the field that holds them. */
    private static final Map<String, List<String>> DEFAULTED = Map.of(
            "Input.Range", List.of("End", "Limit", "Revision"),
            "Range", List.of("End", "Limit"),
            "Conditions", List.of("ExpectedRevision"),
            "Put", List.of("LeaseID"),
            "Output.Txn", List.of("Failure"),
            "Request", List.of("Revision", "WithPrefix"));

    private static final Set<Object> ZEROS = Set.of("", 0L, false);

    private final Map<String, Unmodeled> unmodeled = new LinkedHashMap<>();
    private final Map<String, Unmodeled> absent = new LinkedHashMap<>();
    private final Set<String> spelledZeros = new HashSet<>();

    /** Inspects a request or a watch. Returns false if it has an unknown type, and therefore cannot be imported. */
    boolean accept(@Nullable Object json, String file) {
        return inspect("", json, file);
    }

    private boolean inspect(String holder, @Nullable Object json, String file) {
        boolean importable = true;
        if (json instanceof List<?> list) {
            for (Object element : list) {
                importable &= inspect(holder, element, file);
            }
        } else if (json instanceof Map<?, ?> object) {
            Set<String> types = TYPES.get(holder);
            if (types != null && object.get("Type") instanceof String type && !types.contains(type)) {
                report(new Unmodeled(
                        type, "the type " + type + " (" + holder + " in " + file + ") is not modeled", true));
                return false;
            }
            trackAbsentFields(holder, object, file);
            for (Map.Entry<?, ?> field : object.entrySet()) {
                String name = String.valueOf(field.getKey());
                Object value = field.getValue();
                if (FIELDS.getOrDefault(holder, Set.of()).contains(name)) {
                    importable &=
                            inspect(FIELDS.containsKey(holder + "." + name) ? holder + "." + name : name, value, file);
                } else if (value != null
                        && !DIAGNOSTIC.contains(name)
                        && !(UNSET.contains(name) && (value.equals(false) || value.equals(0L)))) {
                    report(Unmodeled.field(name, holder.isEmpty() ? file : holder + " in " + file));
                }
            }
        }
        return importable;
    }

    private void trackAbsentFields(String holder, Map<?, ?> object, String file) {
        for (String name : DEFAULTED.getOrDefault(holder, List.of())) {
            Object value = object.get(name);
            if (value == null) {
                absent.computeIfAbsent(holder + "." + name, _ -> absent(name, holder, file));
            } else if (ZEROS.contains(value)) {
                spelledZeros.add(holder + "." + name);
            }
        }
        if (holder.equals("Value") && !object.containsKey("Value") && Objects.equals(object.get("Hash"), 0L)) {
            report(absent("Value", holder, file));
        }
        // The entries of a range may be empty, because it can ask for keys only.
        boolean put = holder.equals("Put") || (holder.equals("Events") && "put-operation".equals(object.get("Type")));
        if (put
                && object.get("Key") instanceof String key
                && !key.isEmpty()
                && Map.of().equals(object.get("Value"))) {
            report(absent("Value", holder, file));
        }
    }

    private static Unmodeled absent(String name, String holder, String file) {
        return new Unmodeled(name, "the field " + name + " (" + holder + " in " + file + ") is absent", true);
    }

    void report(Unmodeled content) {
        unmodeled.putIfAbsent(content.name(), content);
    }

    /** Returns the first occurrence of everything that is not modeled. */
    List<Unmodeled> unmodeled() {
        return Stream.concat(
                        unmodeled.values().stream(),
                        absent.keySet().stream().filter(spelledZeros::contains).map(absent::get))
                .toList();
    }
}
