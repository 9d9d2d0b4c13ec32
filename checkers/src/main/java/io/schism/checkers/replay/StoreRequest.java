package io.schism.checkers.replay;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a client asks of a store that answers with positions; etcd's requests in plain words. {@link #f()} and {@link #json()} are the function and
 * the value of its invocation in a history, {@link #of} reads them back. Immutable.
 */
public sealed interface StoreRequest {
    /** The function in a history: {@code put}, {@code get}, {@code txn}, … */
    String f();

    /** The value in a history; what has its default is left out. */
    Map<String, Object> json();

    /** Whether it cannot change anything. */
    default boolean readOnly() {
        return false;
    }

    /**
     * Reads a request from an invocation.
     *
     * @throws IllegalArgumentException when it is none; the message says what is wrong
     */
    static StoreRequest of(String f, @Nullable Object json) {
        Fields fields = Fields.of(json);
        return switch (f) {
            case "put" ->
                new Put(fields.text("key"), fields.text("value"), fields.number("lease", 0), fields.flag("previous"));
            case "append" -> new Append(fields.text("key"), fields.text("element"));
            case "get" -> Get.of(fields);
            case "delete" -> new Delete(keys(fields), fields.flag("previous"));
            case "txn" -> Txn.of(fields);
            case "grant" -> new Grant(fields.number("seconds"));
            case "renew" -> new Renew(fields.number("lease"));
            case "revoke" -> new Revoke(fields.number("lease"));
            case "compact" -> new Compact(fields.number("at"));
            case "lock", "campaign" ->
                new Acquire(
                        f.equals("campaign"), fields.text("name"), fields.number("lease"), fields.text("value", ""));
            case "unlock", "resign" ->
                new Release(
                        f.equals("resign"),
                        fields.text("name"),
                        fields.text("key"),
                        fields.number("created", 0),
                        fields.number("lease"));
            case "changes" ->
                new Changes(
                        fields.number("from"),
                        fields.flag("anew"),
                        fields.number("until", 0),
                        fields.number("node", 0),
                        fields.get("key") == null
                                ? null
                                : new Watched(keys(fields), fields.flag("previous"), fields.number("beside", 0)));
            default -> throw new IllegalArgumentException("'" + f + "' is no request of a store");
        };
    }

    private static Keys keys(Fields fields) {
        return new Keys(fields.text("key"), fields.get("to") == null ? null : fields.text("to"));
    }

    private static Fields.Builder json(Keys keys) {
        return new Fields.Builder().put("key", keys.first()).unless("", "to", keys.end());
    }

    /**
     * Writes a key.
     *
     * @param value no other request may write the same
     * @param lease the lease the key goes with, or 0
     * @param previous whether to answer what the key had before
     */
    record Put(String key, String value, long lease, boolean previous) implements StoreRequest {
        public Put {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(value, "value");
        }

        /** Without a lease, and without an answer what the key had. */
        public Put(String key, String value) {
            this(key, value, 0, false);
        }

        @Override
        public String f() {
            return "put";
        }

        @Override
        public Map<String, Object> json() {
            return new Fields.Builder()
                    .put("key", key)
                    .put("value", value)
                    .unless(0L, "lease", lease)
                    .unless(false, "previous", previous)
                    .build();
        }

        @Override
        public String toString() {
            return "put " + key + " = " + Entry.shortened(value);
        }
    }

    /** Adds an element to the end of a key's value, after a single space when there is one already. Not every store can. */
    record Append(String key, String element) implements StoreRequest {
        @Override
        public String f() {
            return "append";
        }

        @Override
        public Map<String, Object> json() {
            return new Fields.Builder().put("key", key).put("element", element).build();
        }

        /** The put that does the same where the key has this; null for nothing. */
        public Put after(@Nullable Entry before) {
            return before == null
                    ? new Put(key, element)
                    : new Put(key, before.value() + " " + element, before.lease(), false);
        }

        @Override
        public String toString() {
            return "append " + element + " to " + key;
        }
    }

    /**
     * Reads keys.
     *
     * @param at the position to read at, or 0 for the newest state
     * @param limit how many entries at most, or 0 for all
     * @param order in which order, or null for the order of keys
     * @param part what to answer of each
     * @param serializable whether the node may answer from its own copy, however old
     */
    record Get(Keys keys, long at, long limit, @Nullable Order order, Part part, boolean serializable)
            implements StoreRequest {
        public Get {
            Objects.requireNonNull(keys, "keys");
            Objects.requireNonNull(part, "part");
        }

        /** The newest state of these keys, all of it. */
        public Get(Keys keys) {
            this(keys, 0, 0, null, Part.ENTRIES, false);
        }

        /** The newest state of this key. */
        public Get(String key) {
            this(Keys.one(key));
        }

        private static Get of(Fields fields) {
            Object order = fields.get("order");
            return new Get(
                    StoreRequest.keys(fields),
                    fields.number("at", 0),
                    fields.number("limit", 0),
                    order == null ? null : Order.of(String.valueOf(order)),
                    Part.valueOf(fields.text("only", "entries").toUpperCase(Locale.ROOT)),
                    fields.flag("serializable"));
        }

        @Override
        public String f() {
            return "get";
        }

        @Override
        public Map<String, Object> json() {
            return StoreRequest.json(keys)
                    .unless(0L, "at", at)
                    .unless(0L, "limit", limit)
                    .unless("", "order", order == null ? null : order.toString())
                    .unless("entries", "only", part.name().toLowerCase(Locale.ROOT))
                    .unless(false, "serializable", serializable)
                    .build();
        }

        @Override
        public boolean readOnly() {
            return true;
        }

        @Override
        public String toString() {
            return "get " + keys + (at == 0 ? "" : " as of position " + at);
        }
    }

    /** What a {@link Get} answers of each key. */
    enum Part {
        ENTRIES,
        /** Entries without their values. */
        KEYS,
        /** Only how many there are. */
        COUNT
    }

    /** By what entries are sorted. */
    enum Column {
        KEY,
        VERSION,
        CREATED,
        MODIFIED,
        VALUE;

        /** Sorts entries by this column, the smallest first. */
        public Comparator<Entry> comparator() {
            return switch (this) {
                case KEY -> Comparator.comparing(Entry::key);
                case VERSION -> Comparator.comparingLong(Entry::version);
                case CREATED -> Comparator.comparingLong(Entry::created);
                case MODIFIED -> Comparator.comparingLong(Entry::modified);
                case VALUE -> Comparator.comparing(entry -> Objects.requireNonNullElse(entry.value(), ""));
            };
        }
    }

    /** In which order entries are answered; in a history {@code version} or {@code -version}. */
    record Order(Column column, boolean descending) {
        static Order of(String text) {
            boolean descending = text.startsWith("-");
            return new Order(Column.valueOf(text.substring(descending ? 1 : 0).toUpperCase(Locale.ROOT)), descending);
        }

        @Override
        public String toString() {
            return (descending ? "-" : "") + column.name().toLowerCase(Locale.ROOT);
        }
    }

    /** Deletes keys; deleting what is not there changes nothing. */
    record Delete(Keys keys, boolean previous) implements StoreRequest {
        /** Only this key. */
        public Delete(String key) {
            this(Keys.one(key), false);
        }

        @Override
        public String f() {
            return "delete";
        }

        @Override
        public Map<String, Object> json() {
            return StoreRequest.json(keys).unless(false, "previous", previous).build();
        }

        @Override
        public String toString() {
            return "delete " + keys;
        }
    }

    /**
     * When all comparisons hold, the steps of {@code then}, else those of {@code otherwise}: all of them at one position. All comparisons, those of
     * nested transactions too, look at the state before the first step.
     *
     * @param then puts, appends, gets, deletes and transactions
     * @param otherwise the same
     */
    record Txn(List<Comparison> comparisons, List<StoreRequest> then, List<StoreRequest> otherwise)
            implements StoreRequest {
        public Txn {
            comparisons = List.copyOf(comparisons);
            then = List.copyOf(then);
            otherwise = List.copyOf(otherwise);
        }

        /** Does nothing when a comparison does not hold. */
        public Txn(List<Comparison> comparisons, List<StoreRequest> then) {
            this(comparisons, then, List.of());
        }

        /** Does these steps, whatever there is. */
        public static Txn of(StoreRequest... steps) {
            return new Txn(List.of(), List.of(steps));
        }

        /** The same steps, but only when this holds too. */
        public Txn onlyIf(Comparison comparison) {
            List<Comparison> all = new ArrayList<>(comparisons);
            all.add(comparison);
            return new Txn(all, then, otherwise);
        }

        private static Txn of(Fields fields) {
            List<Comparison> comparisons = new ArrayList<>();
            fields.list("if").forEach(each -> comparisons.add(Comparison.of(each)));
            return new Txn(comparisons, steps(fields.list("then")), steps(fields.list("else")));
        }

        private static List<StoreRequest> steps(List<?> json) {
            List<StoreRequest> steps = new ArrayList<>(json.size());
            for (Object each : json) {
                if (!(each instanceof List<?> step) || step.size() != 2 || !(step.get(0) instanceof String f)) {
                    throw new IllegalArgumentException(each + " is no step, such as [\"put\", {…}]");
                }
                steps.add(StoreRequest.of(f, step.get(1)));
            }
            return steps;
        }

        private static List<Object> json(List<StoreRequest> steps) {
            return steps.stream()
                    .<Object>map(step -> List.of(step.f(), step.json()))
                    .toList();
        }

        @Override
        public String f() {
            return "txn";
        }

        @Override
        public Map<String, Object> json() {
            return new Fields.Builder()
                    .unless(
                            List.of(),
                            "if",
                            comparisons.stream().<Object>map(Comparison::json).toList())
                    .unless(List.of(), "then", json(then))
                    .unless(List.of(), "else", json(otherwise))
                    .build();
        }

        @Override
        public boolean readOnly() {
            return then.stream().allMatch(StoreRequest::readOnly)
                    && otherwise.stream().allMatch(StoreRequest::readOnly);
        }

        @Override
        public String toString() {
            return "txn" + (comparisons.isEmpty() ? "" : " if " + comparisons) + " then " + then
                    + (otherwise.isEmpty() ? "" : " else " + otherwise);
        }
    }

    /** Makes a lease that ends after so many seconds unless it is renewed. */
    record Grant(long seconds) implements StoreRequest {
        @Override
        public String f() {
            return "grant";
        }

        @Override
        public Map<String, Object> json() {
            return Map.of("seconds", seconds);
        }
    }

    /** Gives a lease its whole time again. */
    record Renew(long lease) implements StoreRequest {
        @Override
        public String f() {
            return "renew";
        }

        @Override
        public Map<String, Object> json() {
            return Map.of("lease", lease);
        }
    }

    /** Ends a lease, and deletes its keys at one position. */
    record Revoke(long lease) implements StoreRequest {
        @Override
        public String f() {
            return "revoke";
        }

        @Override
        public Map<String, Object> json() {
            return Map.of("lease", lease);
        }
    }

    /** Lets the store forget what it held before this position; the state there stays. */
    record Compact(long at) implements StoreRequest {
        @Override
        public String f() {
            return "compact";
        }

        @Override
        public Map<String, Object> json() {
            return Map.of("at", at);
        }
    }

    /**
     * Waits in line for a lock ({@code lock}) or for leadership ({@code campaign}). The store makes a key {@code NAME/LEASE} (hexadecimal); who
     * has the oldest key below the name has what all wait for.
     *
     * @param election whether it is a campaign
     * @param value what the key is to hold; empty for a lock
     */
    record Acquire(boolean election, String name, long lease, String value) implements StoreRequest {
        /** The key by which it waits. */
        public String key() {
            return name + "/" + Long.toHexString(lease);
        }

        @Override
        public String f() {
            return election ? "campaign" : "lock";
        }

        @Override
        public Map<String, Object> json() {
            return new Fields.Builder()
                    .put("name", name)
                    .put("lease", lease)
                    .unless("", "value", value)
                    .build();
        }
    }

    /**
     * Gives a lock ({@code unlock}) or leadership ({@code resign}) back.
     *
     * @param key the key that {@link Acquire} was answered
     * @param created its position of creation, as answered; only elections want it
     */
    record Release(boolean election, String name, String key, long created, long lease) implements StoreRequest {
        @Override
        public String f() {
            return election ? "resign" : "unlock";
        }

        @Override
        public Map<String, Object> json() {
            return new Fields.Builder()
                    .put("name", name)
                    .put("key", key)
                    .unless(0L, "created", created)
                    .put("lease", lease)
                    .build();
        }
    }

    /**
     * A watch of some keys.
     *
     * @param previous whether to tell with each change what the key had before
     * @param beside how many more watches share its connection. Nobody writes their keys, so whatever they are told is wrong.
     */
    record Watched(Keys keys, boolean previous, long beside) {
        private Fields.Builder json() {
            return StoreRequest.json(keys).unless(false, "previous", previous).unless(0L, "beside", beside);
        }
    }

    /**
     * Asks for the changes from a position on, as far as the node tells them now.
     *
     * @param from the first position wanted
     * @param anew whether it has a watch to itself, instead of reading on from the one before
     * @param until the position that the node must have told in the end, or 0 when it need not
     * @param node which node that is, from 0; only looked at together with {@code until}
     * @param watched whose changes are wanted; null for those of all keys, from which the log is put together
     */
    record Changes(
            long from,
            boolean anew,
            long until,
            long node,
            @Nullable Watched watched) implements StoreRequest {
        /** All changes, which the node may tell or not. */
        public Changes(long from, boolean anew) {
            this(from, anew, 0, 0, null);
        }

        /** The changes of these keys. */
        public Changes(long from, Watched watched) {
            this(from, false, 0, 0, watched);
        }

        @Override
        public String f() {
            return "changes";
        }

        @Override
        public Map<String, Object> json() {
            return (watched == null ? new Fields.Builder() : watched.json())
                    .put("from", from)
                    .unless(false, "anew", anew)
                    .unless(0L, "until", until)
                    .unless(0L, "node", node)
                    .build();
        }

        @Override
        public boolean readOnly() {
            return true;
        }
    }
}
