package io.schism.workloads.client;

import io.schism.checkers.replay.Comparison;
import io.schism.checkers.replay.Keys;
import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreAnswer.Decided;
import io.schism.checkers.replay.StoreAnswer.Found;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Column;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Order;
import io.schism.checkers.replay.StoreRequest.Part;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Txn;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Implements keys, ranges and transactions on a {@link PositionedStore}. Rotates among equivalent request forms, such
 * as a get and a transaction containing only that get, because a bug may affect only one of them. Thread-safe if the
 * store is.
 */
public final class PositionedKeyValue implements Ranges, Pages, Transactions {
    private final PositionedStore store;
    /** A request counter. It is not synchronized, because duplicate values are harmless. */
    private int turn;

    public PositionedKeyValue(PositionedStore store) {
        this.store = Objects.requireNonNull(store, "store");
    }

    @Override
    public Optional<Versioned> get(String key) {
        Get plain = new Get(key);
        return switch (turn(key, 6)) {
            case 0 -> Versioned.read(store.answer(new Get(only(key))));
            case 1 ->
                Versioned.read(
                        store.answer(new Get(only(key), 0, 1, new Order(Column.MODIFIED, true), Part.ENTRIES, false)));
            case 2 -> Versioned.read(decided(Txn.of(plain)).answers().get(0));
            case 3 -> {
                Decided decided = decided(Txn.of(plain).onlyIf(Comparison.present(key)));
                yield decided.succeeded() ? Versioned.read(decided.answers().get(0)) : Optional.empty();
            }
            default -> Versioned.read(store.answer(plain));
        };
    }

    @Override
    public long put(String key, String value) {
        int shape = turn(key, 4);
        Put put = new Put(key, value, 0, shape % 2 == 0);
        return store.answer(shape == 3 ? Txn.of(put) : put).position();
    }

    @Override
    public boolean compareAndSet(String key, String expected, String replacement) {
        int shape = turn(key, 4);
        return decided(new Txn(
                        List.of(Comparison.valueIs(key, expected)),
                        List.of(new Put(key, replacement, 0, shape % 2 == 0)),
                        shape < 2 ? List.of() : List.of(new Get(key))))
                .succeeded();
    }

    @Override
    public View prefix(String prefix) {
        return View.of((Found) store.answer(new Get(Keys.prefix(prefix))));
    }

    @Override
    public Page page(String prefix, String after, int limit, long revision) {
        Keys all = Keys.prefix(prefix);
        Keys rest = after.isEmpty() ? all : new Keys(after(after), all.end());
        Found found = (Found) store.answer(new Get(rest, revision, limit, null, Part.ENTRIES, false));
        return new Page(View.of(found), found.more());
    }

    @Override
    public boolean appends() {
        return store.appends();
    }

    @Override
    public Decided run(Txn transaction) {
        List<StoreRequest> steps = transaction.then();
        if (!transaction.comparisons().isEmpty() || steps.isEmpty()) {
            return decided(transaction);
        }
        if (steps.size() == 1) {
            return turn("", 2) == 0 ? alone(steps.get(0)) : decided(transaction);
        }
        List<String> read = keysRead(steps);
        return !read.isEmpty() && turn("", 2) == 0
                ? readAsRange(read).orElseGet(() -> decided(transaction))
                : decided(transaction);
    }

    private Decided decided(Txn transaction) {
        return (Decided) store.answer(transaction);
    }

    private Decided alone(StoreRequest step) {
        StoreAnswer answer = store.answer(step);
        return new Decided(answer.position(), true, List.of(answer));
    }

    /** Returns the keys if every step is a plain single-key get at the latest revision, otherwise an empty list. */
    private static List<String> keysRead(List<StoreRequest> steps) {
        List<String> keys = new ArrayList<>();
        for (StoreRequest step : steps) {
            if (!(step instanceof Get get) || !get.equals(new Get(get.keys().first()))) {
                return List.of();
            }
            keys.add(get.keys().first());
        }
        return keys;
    }

    /** Reads the keys with one range request. Returns empty if too many other keys lie between them. */
    private Optional<Decided> readAsRange(List<String> keys) {
        Keys range = new Keys(Collections.min(keys), after(Collections.max(keys)));
        Found found = (Found) store.answer(new Get(range, 0, 4L * keys.size(), null, Part.ENTRIES, false));
        if (found.more()) {
            return Optional.empty();
        }
        Map<String, StoreAnswer> answers = new HashMap<>();
        found.entries()
                .forEach(entry -> answers.put(entry.key(), new Found(found.position(), 1, false, List.of(entry))));
        StoreAnswer nothing = new Found(found.position(), 0, false, List.of());
        return Optional.of(new Decided(
                found.position(),
                true,
                keys.stream().map(key -> answers.getOrDefault(key, nothing)).toList()));
    }

    private int turn(String key, int shapes) {
        return Math.floorMod(key.hashCode() + turn++, shapes);
    }

    /** Returns the range that contains only the key. */
    private static Keys only(String key) {
        return new Keys(key, after(key));
    }

    private static String after(String key) {
        return key + '\0';
    }
}
