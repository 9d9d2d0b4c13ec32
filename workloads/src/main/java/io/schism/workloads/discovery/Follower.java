package io.schism.workloads.discovery;

import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Ranges;
import io.schism.workloads.client.ResumingWatch;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.client.Watches;
import io.schism.workloads.client.Watches.Batch;
import io.schism.workloads.client.Watches.Event;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks the set of instances by listing them once and then applying watch events. After a disconnect, the watch
 * resumes at the next unseen revision; the follower lists again only if that revision was compacted. Not thread-safe,
 * except for {@link #close}.
 */
final class Follower {
    private final Ranges ranges;
    private final ResumingWatch following;
    private final TreeSet<String> there = new TreeSet<>();

    Follower(Ranges ranges, Watches watches) {
        this.ranges = ranges;
        this.following = new ResumingWatch(watches, DiscoveryWorkload.PREFIX, false);
    }

    /**
     * Applies events until the watch goes idle, and returns the current instances and their revision.
     *
     * @param last whether the follower must catch up with the store's current revision
     */
    Outcome follow(boolean last) {
        long target = last ? ranges.prefix(DiscoveryWorkload.PREFIX).revision() : 0;
        try {
            if (!following.begun()) {
                list();
            }
            if (last) {
                following.catchUp(target, this::apply);
            } else {
                following.follow(this::apply);
            }
        } catch (StoreException e) {
            if (e.kind() == Kind.COMPACTED) {
                following.forget();
            }
            throw e;
        }
        long next = following.next();
        if (next <= target) {
            return Outcome.fail("watch reached only revision " + (next - 1) + " of " + target);
        }
        return Outcome.ok(new TreeMap<>(Map.of(
                DiscoveryWorkload.LAST,
                last,
                DiscoveryWorkload.REVISION,
                next - 1,
                DiscoveryWorkload.INSTANCES,
                List.copyOf(there))));
    }

    private void list() {
        Ranges.View view = ranges.prefix(DiscoveryWorkload.PREFIX);
        there.clear();
        view.entries().forEach(entry -> there.add(DiscoveryWorkload.instance(entry.key())));
        following.beginAt(view.revision() + 1);
    }

    private void apply(Batch batch) {
        for (Event event : batch.events()) {
            String instance = DiscoveryWorkload.instance(event.key());
            if (event.deleted()) {
                there.remove(instance);
            } else {
                there.add(instance);
            }
        }
    }

    void close() {
        following.close();
    }
}
